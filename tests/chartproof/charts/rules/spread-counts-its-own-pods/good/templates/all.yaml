apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  template:
    metadata:
      labels: {app: web}
    spec:
      topologySpreadConstraints:
        - topologyKey: zone
          labelSelector:
            matchLabels: {app: web}
        - topologyKey: host
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: host
              labelSelector:
                matchLabels: {app: store}
            - topologyKey: host
              namespaces: [others]
              labelSelector:
                matchLabels: {app: elsewhere}
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: host
              labelSelector:
                matchLabels: {app: elsewhere}
      containers:
        - name: web
          image: web
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
spec:
  template:
    metadata:
      labels: {app: store}
    spec:
      containers:
        - name: store
          image: store
