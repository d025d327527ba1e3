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
            matchLabels: {app: wbe}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: host
              labelSelector:
                matchLabels: {component: web}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: host
                labelSelector:
                  matchExpressions:
                    - {key: app, operator: In, values: [api]}
      containers:
        - name: web
          image: web
