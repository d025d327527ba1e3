apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-cache
spec:
  selector:
    matchLabels: &cache
      app.kubernetes.io/name: cache
      app.kubernetes.io/instance: {{ .Release.Name }}
  template:
    metadata:
      labels: *cache
    spec:
      containers:
        - name: redis
          image: redis:8
          ports:
            - containerPort: 6379
          lifecycle:
            preStop:
              tcpSocket:
                port: 6379
          volumeMounts:
            - name: spill
              mountPath: /data
      volumes:
        - name: spill
          persistentVolumeClaim:
            claimName: {{ .Release.Name }}-spill
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-spill
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-cache
  labels:
    scraped-by: prometheus
spec:
  selector: {app.kubernetes.io/name: cache}
  ports:
    - port: 6379
      name: redis
