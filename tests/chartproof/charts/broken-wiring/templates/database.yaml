{{- $database := printf "%s-database" .Release.Name }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $database }}
  labels: {app.kubernetes.io/component: database}
spec:
  replicas: 3
  serviceName: {{ $database }}
  selector:
    matchLabels: {app.kubernetes.io/component: database}
  template:
    metadata:
      labels: {app.kubernetes.io/component: database}
    spec:
      containers:
        - name: database
          image: database:1
          ports:
            - {name: sql, containerPort: 5432}
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ $database }}, key: password}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $database }}
  labels: {app.kubernetes.io/component: database}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/component: database}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $database }}
  labels: {app.kubernetes.io/component: database}
stringData: {login: admin}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $database }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/component: database}
