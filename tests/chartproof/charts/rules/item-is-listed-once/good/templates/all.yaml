apiVersion: v1
kind: Pod
metadata:
  name: sound
spec:
  containers:
    - name: web
      image: web
      env:
        - {name: COLOUR, value: red}
        - {name: SIZE, value: large}
      ports:
        - {name: dns, containerPort: 5353}
        - {name: dns-udp, containerPort: 5353, protocol: UDP}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: data, mountPath: /data/deeper, subPath: deeper}
    - name: sidecar
      image: sidecar
      env:
        - {name: COLOUR, value: red}
      ports:
        - {name: dns, containerPort: 5354}
  volumes:
    - {name: data, emptyDir: {}}
    - name: all
      projected:
        sources:
          - serviceAccountToken: {path: token}
          - secret:
              name: given
              items:
                - {key: a, path: key}
---
apiVersion: v1
kind: Service
metadata:
  name: sound
spec:
  ports:
    - {name: dns, port: 53}
    - {name: dns-udp, port: 53, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: nameless
spec:
  ports:
    - port: 80
---
apiVersion: example.com/v1
kind: Other
metadata:
  name: other
spec:
  env: [{name: A}, {name: A}]
