# An image shared by several workloads is reported once, without objects from generated cases.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
    appVersion: 1.27.0
  values.yaml: |
    image: {name: nginx, tag: 1.27.0}
    api: {name: api-server}
    log: {name: log-server}
  templates/all.yaml: |
    {{- range list .Values.api.name .Values.log.name }}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: {{ . }}
    spec:
      replicas: 2
      selector:
        matchLabels: {app: {{ . }} }
      template:
        metadata:
          labels: {app: {{ . }}, helm.sh/chart: "shop-{{ $.Chart.Version }}"}
        spec:
          containers:
            - name: {{ . }}
              image: {{ $.Values.image.name }}:{{ $.Values.image.tag }}
    {{- end }}
new:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.1
    appVersion: 1.28.0
  values.yaml:
    "1.27.0": "1.28.0"
level: minor
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  minor  Deployment/api-server, Deployment/log-server: runs a new image, a minor bump
         nginx:1.27.0 -> nginx:1.28.0
         its 2 pods are replaced in a rolling update
  verdict: minor (1 minor)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer, and SemVer suggests 1.1.0
