name: Idea
description: Suggest a feature or an improvement
labels: [enhancement]
body:
  - type: textarea
    id: job
    attributes:
      label: What you want to do
      description: Describe your use case and any workaround you use today.
    validations:
      required: true
