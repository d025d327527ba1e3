# What follows from the version alone comes last, and only says which pods restart.
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Service
    metadata:
      name: web
      annotations:
        {{- range list "a" "b" "c" }}
        checksum/{{ . }}: {{ print . $.Chart.Version | sha256sum }}
        {{- end }}
        short: x{{ .Chart.Version | sha256sum | trunc 8 }}
    spec:
      ports: [{port: 80}]
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
      annotations: {version: "{{ .Chart.Version }}"}
    data: {color: red}
    {{- range list "a" "b" "c" "d" "e" "f" "worker" }}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: {{ . }}}
    spec:
      replicas: 2
      selector:
        matchLabels: {app: {{ . }}}
      template:
        metadata:
          labels: {app: {{ . }}}
          annotations:
            checksum/{{ . }}: {{ $.Chart.Version | sha256sum }}
            {{- if eq . "worker" }}
            checksum/color: {{ print "color: red" $.Chart.Version | sha256sum }}
            {{- end }}
        spec:
          containers: [{name: web, image: nginx}]
    {{- end }}
new:
  templates/all.yaml: {"color: red": "color: blue"}
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "blue"
  patch  Deployment/worker: its 2 pods are replaced in a rolling update
         spec.template.metadata.annotations[checksum/color]: "532ee429..." -> "2ee89366..."
  patch  ConfigMap/settings, Service/web: 5 fields change because of the new chart version
  patch  Deployment/a, Deployment/b, Deployment/c, Deployment/d, Deployment/e, Deployment/f: its 2 pods are replaced in a rolling update because of the new chart version
  verdict: patch (4 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
