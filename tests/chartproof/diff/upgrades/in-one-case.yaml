# A change that affects only some cases names them. Cases that the old chart rejects are skipped.
version: 2.0.0
old:
  values.yaml: |
    tag: 1.27.0
  values.schema.json: |
    {"properties": {"tag": {}, "tls": {}}, "additionalProperties": false}
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      replicas: 2
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
    {{- if .Values.tls }}
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: web
    spec:
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
    {{- end }}
  ci/tls-values.yaml: |
    tls: true
  ci/plain-values.yaml: |
    {}
new:
  values.schema.json: |
    {"properties": {"tag": {}, "tls": {}, "color": {}}, "additionalProperties": false}
  templates/all.yaml: deployment
  ci/color-values.yaml: |
    color: red
level: major
says: |
  shop 1.0.0 -> 2.0.0, 3 cases: defaults, plain, tls
  major  Service/web: is deleted: its name stops resolving
         in tls
  skip   case color: the old chart rejects it
         values at color: unknown key, expected one of: tag, tls
  verdict: major (1 major)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
