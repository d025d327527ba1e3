apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  app.yml: ""
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-filled-later
---
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
    - name: web
      image: web
      command: [sh, -c, "cat /etc/app/*.yml /etc/app/$NAME.yml /srv/etc/app/other.yml; cd /etc/app"]
      args:
        - --config=/etc/app/app.yml
        - --folder=/etc/app/
        - --data=/etc/app/data/main.db
        - --url=https://example.com/etc/app/page
        - --later=/etc/later/any
        - --given=/etc/given/any
        - --alone=/etc/alone/any
      env:
        - {name: KEYS, value: /run/keys/private}
      volumeMounts:
        - {name: settings, mountPath: /etc/app}
        - {name: data, mountPath: /etc/app/data}
        - {name: keys, mountPath: /run/keys}
        - {name: later, mountPath: /etc/later}
        - {name: given, mountPath: /etc/given}
        - {name: settings, mountPath: /etc/alone, subPath: app.yml}
    - name: other
      image: other
      args: [--config=/etc/app/other.yml]
  volumes:
    - name: settings
      configMap: {name: {{ .Release.Name }}}
    - name: later
      configMap: {name: {{ .Release.Name }}-filled-later}
    - name: given
      configMap: {name: given}
    - name: data
      emptyDir: {}
    - name: keys
      secret: {secretName: given, items: [{key: a, path: private/tls.key}]}
