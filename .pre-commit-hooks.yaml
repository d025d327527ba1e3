# Hooks for the .pre-commit-config.yaml of other repositories.
# Each takes the chart's folder as its argument, `chart` by default.
- id: chartproof-lint
  name: chartproof lint
  description: Lint every case of a Helm chart
  entry: chartproof lint --strict
  args: [chart]
  language: python
  files: \.(ya?ml|json|tpl|txt)$
  pass_filenames: false
- id: chartproof-test
  name: chartproof test
  description: Compare every case of a Helm chart with its snapshots
  entry: chartproof test
  args: [chart]
  language: python
  files: \.(ya?ml|json|tpl|txt)$
  pass_filenames: false
- id: chartproof-docs
  name: chartproof docs
  description: Update README.md and values.schema.json from the comments in values.yaml
  entry: chartproof docs --strict
  args: [chart]
  language: python
  files: (^|/)(values\.yaml|values\.schema\.json|README\.md)$
  pass_filenames: false
