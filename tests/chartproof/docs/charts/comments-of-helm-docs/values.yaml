# Nothing is said here of any value.

# -- Number of pods
replicas: 2
# -- (tpl) Name of the Service,
# as a template
# of any length
serviceName: "{{ .Release.Name }}"
# -- (int) Port, chosen by the cluster if null
# @default -- chosen by the cluster
nodePort: null
# -- A text of two lines
motd: |
  first | second
  # -- no comment
undescribed: true
image:
  # -- Registry
  # @section -- Image
  registry: docker.io
  # -- Tag
  # @section -- Image
  # @default -- the chart's appVersion
  tag: ""
  # @ignored
  # -- Never shown
  hidden: 1

# -- Requests and limits
resources:
  limits:
    memory: 1Gi
  requests:
    # -- The one that counts
    cpu: 250m
# -- Where pods may run
nodeSelector: {}

# -- The first group counts for nothing
# commentedOut: 1
# -- Hosts
hosts:
  # -- The first host
  - name: example.com
    # -- Its paths
    paths: ["/"]
  - name: example.org

# early.path -- Described before it comes, in an older form
# on two lines

early:
  path: /srv

annotations:
  # -- Key with dots
  prometheus.io/scrape: "true"

shared: &shared
  # -- Seconds to wait
  timeout: 10
again: *shared
