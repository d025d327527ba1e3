# Passwords in environment variables and in configuration files are hidden too.
version: 1.1.0
old:
  values.yaml: |
    password: swordfish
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
              image: nginx:1.27.0
              env:
                - {name: DB_PASSWORD, value: {{ .Values.password }}}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      login.conf: |
        user = shop
        password = {{ .Values.password }}
new:
  values.yaml: |
    password: excalibur
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values password: has a new default
         password: "(hidden)" -> "(hidden, changed)"
  patch  ConfigMap/settings: changes in place
         data[login.conf]: 1 line removed, 1 added
           - password: (hidden)
           + password: (hidden) (hidden, changed)
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.spec.containers[web].env[DB_PASSWORD].value: "(hidden)" -> "(hidden, changed)"
  verdict: minor (1 minor, 2 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
