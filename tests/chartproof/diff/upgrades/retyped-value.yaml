# A string becomes a map, which breaks existing values.
version: 2.0.0
old:
  values.yaml: |
    image: nginx:1.27.0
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
              image: {{ .Values.image }}
new:
  values.yaml: |
    image: {name: nginx, tag: 1.27.0}
  templates/all.yaml:
    "image: {{ .Values.image }}": "image: {{ .Values.image.name }}:{{ .Values.image.tag }}"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  values image: is a map instead of a scalar
         image: "nginx:1.27.0" -> {"name": "nginx", "tag": "1.27.0"}
  minor  values: helm upgrade --reuse-values fails, because it ignores the new defaults: templates/all.yaml:15:27: can't evaluate field name in type interface {}
             15 |           image: {{ .Values.image.name }}:{{ .Values.image.tag }}
           values at image: not a map, and the template reads image.name
         upgrade with --reset-then-reuse-values, or make the chart accept the old values
  verdict: major (1 major, 1 minor)
  the upgrade fails with --reuse-values
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
