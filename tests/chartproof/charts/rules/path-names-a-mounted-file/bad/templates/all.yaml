apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  app.yml: ""
  start.sh: ""
---
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
    - name: web
      image: web
      command: [sh, -c, "cp /etc/app/defaults.yml /tmp/ && exec sh /etc/app/start.sh"]
      args: [--config=/etc/app/app.yaml]
      env:
        - {name: KEY_FILE, value: /run/keys/private/server.key}
      livenessProbe:
        exec: {command: [/etc/app/alive.sh]}
      volumeMounts:
        - {name: settings, mountPath: /etc/app}
        - {name: keys, mountPath: /run/keys/}
  volumes:
    - name: settings
      configMap: {name: {{ .Release.Name }}}
    - name: keys
      projected:
        sources:
          - serviceAccountToken: {path: token}
          - secret: {name: given, items: [{key: a, path: private/tls.key}]}
