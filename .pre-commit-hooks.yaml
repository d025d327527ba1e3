# Hooks for the .pre-commit-config.yaml of other repositories.
# Each checks every chart, unless `args` name charts or folders.
- id: chartproof-lint
  name: chartproof lint
  description: Lint the written cases of a Helm chart
  entry: chartproof lint --quick --strict
  language: python
  files: \.(ya?ml|json|tpl|txt)$
  pass_filenames: false
- id: chartproof-test
  name: chartproof test
  description: Compare every case of a Helm chart with its snapshots
  entry: chartproof test
  language: python
  files: \.(ya?ml|json|tpl|txt)$
  pass_filenames: false
