apiVersion: keda.sh/v1alpha1
kind: ScaledJob
metadata:
  name: {{ .Release.Name }}-letters
spec:
  jobTargetRef:
    template:
      spec:
        restartPolicy: Never
        containers:
          - name: letters
            image: registry.example.com/letters:11
            env:
              - {name: BROKER, value: "{{ .Release.Name }}-queue:5672"}
              - name: COOKIE
                valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-queue-login, key: COOKIE}}
  triggers:
    - type: metrics-api
      metadata:
        url: http://{{ .Release.Name }}-queue:15672/api
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-visits
spec:
  maxUnavailable: 1
  selector: {matchLabels: {ledger: visits}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-doctors
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-doctors}
  maxReplicas: 4
  metrics:
    - type: ContainerResource
      containerResource:
        container: doctors
        name: cpu
        target: {type: Utilization, averageUtilization: 80}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-queue
spec:
  selector: {matchLabels: {clinic/part: queue}}
  podMetricsEndpoints: [{port: console}]
