global:
  domain: clinic.example.com
  queue: '{{ .Release.Name }}-queue'
services:
  doctors:
    port: 7001
    config: doctors.toml
    env:
      QUEUE_URL: 'amqp://{{ tpl .Values.global.queue . }}:5672/'
      VISITS: '{{ .Release.Name }}-visits:7432'
  patients:
    port: 7002
    config: patients.json
    env:
      DOCTORS_URL: 'http://{{ .Release.Name }}-doctors.{{ .Release.Namespace }}.svc:80/api'
      INVOICES_HOST: '{{ .Release.Name }}-invoices'
      INVOICES_PORT: '7432'
extraObjects:
  - |
    apiVersion: monitoring.coreos.com/v1
    kind: ServiceMonitor
    metadata:
      name: {{ .Release.Name }}-services
    spec:
      selector:
        matchLabels:
          clinic/kind: service
      endpoints:
        - port: metrics
  - |
    apiVersion: v1
    kind: Secret
    metadata:
      name: {{ .Release.Name }}-sso
    stringData:
      client-id: clinic
      client-secret: {{ randAlphaNum 12 | quote }}
visits:
  enabled: true
  volume: 2Gi
invoices:
  volume: 1Gi
