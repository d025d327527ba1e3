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
                resourceFieldRef: {resource: limits.memory}
        - name: proxy
          image: proxy
          env:
            - name: MEMORY
              valueFrom:
                resourceFieldRef: {containerName: web, resource: limits.memory}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
  metrics:
    - type: Resource
      resource: {name: cpu}
    - type: ContainerResource
      containerResource: {container: web, name: cpu}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-elsewhere
spec:
  scaleTargetRef: {apiVersion: example.com/v1, kind: Database, name: elsewhere}
  metrics:
    - type: ContainerResource
      containerResource: {container: any, name: cpu}
---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
  resourcePolicy:
    containerPolicies:
      - containerName: "*"
      - containerName: proxy
