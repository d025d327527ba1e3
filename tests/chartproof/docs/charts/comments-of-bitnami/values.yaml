# Copyright: nobody.

## @section Common parameters
## @descriptionStart
## What every object has.
## And a second line.
## @descriptionEnd

## @param nameOverride Short name of the objects
##
nameOverride: ""
## @param labels [object] Labels of all objects
labels:
  team: shop
## @param extra [array] Objects beside those of the chart
extra:
  - kind: ConfigMap
    name: one

## @section Image
## ref: https://example.com
## @param image.registry [default: REGISTRY_NAME] Registry
## @param image.tag Tag, where there is no `digest`
## @skip image.digest
image:
  registry: docker.io
  tag: 1.2.3
  digest: sha256:abc
## @param port [nullable] Port of the nodes
port: null
## @param replicas Pods (link to [docs](https://example.com))
replicas: 1
## @param hosts[0].name Name of the host
hosts:
  - name: example.com
## @extra probe What asks the pod whether it lives
## @param probe.enabled Ask at all
## @param probe.period [string, nullable] Seconds between two questions
probe:
  enabled: true
  period: 10
