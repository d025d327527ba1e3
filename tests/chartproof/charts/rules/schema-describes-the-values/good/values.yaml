global:
  registry: ""
replicas: 1
env:
  COLOUR: blue
free:
  form: true
nodeSelector: {}
anything: goes
mixed:
  known: 1
  x-own: text
