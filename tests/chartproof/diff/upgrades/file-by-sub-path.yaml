# A subPath mount is read once, while a whole volume is updated.
version: 1.1.0
old:
  values.yaml: |
    color: red
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
    ---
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
              image: nginx:1.27.0
              volumeMounts:
                - {name: settings, mountPath: /etc/color, subPath: color}
          volumes:
            - name: settings
              configMap: {name: settings}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: live
    spec:
      replicas: 2
      selector:
        matchLabels: {app: live}
      template:
        metadata:
          labels: {app: live}
        spec:
          containers:
            - name: live
              image: nginx:1.27.0
              volumeMounts:
                - {name: settings, mountPath: /etc/settings}
          volumes:
            - name: settings
              configMap: {name: settings}
new:
  values.yaml: |
    color: blue
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values color: has a new default
         color: "red" -> "blue"
  patch  Deployment/web: ConfigMap/settings changes, but the pods read it only at startup and are not restarted
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "blue"
  verdict: minor (1 minor, 2 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
