apiVersion: v1
kind: Pod
metadata:
  name: doubled
spec:
  containers:
    - name: web
      image: web
      env:
        - {name: COLOUR, value: red}
        - {name: SIZE, value: large}
        - {name: COLOUR, value: blue}
      ports:
        - {name: http, containerPort: 8080}
        - {name: http, containerPort: 8443}
        - {name: admin, containerPort: 8080, protocol: TCP}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: cache, mountPath: /data}
    - name: web
      image: sidecar
  volumes:
    - {name: data, emptyDir: {}}
    - {name: cache, emptyDir: {}}
    - {name: data, emptyDir: {medium: Memory}}
    - name: all
      projected:
        sources:
          - serviceAccountToken: {path: token}
          - secret:
              name: given
              items:
                - {key: a, path: token}
---
apiVersion: v1
kind: Service
metadata:
  name: doubled
spec:
  ports:
    - {name: http, port: 80}
    - {name: http, port: 8080}
    - {port: 80}
