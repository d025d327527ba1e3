apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  template:
    spec:
      containers:
        - name: web
          image: web
          env:
            - name: MEMORY
              valueFrom:
                resourceFieldRef: {containerName: wbe, resource: limits.memory}
        - name: proxy
          image: proxy
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
  metrics:
    - type: ContainerResource
      containerResource: {container: app, name: cpu}
---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
  resourcePolicy:
    containerPolicies:
      - containerName: proxi
