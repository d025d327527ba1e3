name: Bug
description: Something doesn't work as documented
labels: [bug]
body:
  - type: dropdown
    id: part
    attributes:
      label: Component
      options: [chart, workers, chartproof]
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: A minimal example with commands, values and handler. Remove any passwords.
      render: shell
    validations:
      required: true
  - type: textarea
    id: found
    attributes:
      label: What happened, and what you expected
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      placeholder: chart 0.8.0, Helm 4.0.1, Kubernetes 1.34
