apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-front
spec:
  maxReplicas: 9
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-front}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ .Release.Name }}-api
spec:
  scaleTargetRef:
    name: {{ .Release.Name }}-api
  triggers:
    - type: postgresql
      metadata:
        host: {{ .Release.Name }}-database.{{ .Release.Namespace }}.svc.cluster.local
        address: {{ .Release.Name }}-cache:6379
      authenticationRef:
        name: {{ .Release.Name }}-scaler
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ .Release.Name }}-scaler
spec:
  secretTargetRef:
    - parameter: password
      name: {{ .Release.Name }}-database
      key: password
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: shop
  endpoints:
    - port: telemetry
      basicAuth:
        password:
          name: {{ .Release.Name }}-database
          key: password
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-database
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: database
  podMetricsEndpoints:
    - port: sql
