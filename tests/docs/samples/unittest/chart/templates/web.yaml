{{- if gt (int .Values.replicas) 9 }}
{{- fail "replicas: at most 9" }}
{{- end }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (printf "%s-web" .Release.Name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-web
data:
  session-key: {{ dig "data" "session-key" (randAlphaNum 24 | b64enc) $old }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
  labels: {app: web}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          envFrom:
            - secretRef: {name: {{ .Release.Name }}-web}
          ports:
            - {name: http, containerPort: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
spec:
  selector: {app: web}
  ports:
    - {port: {{ .Values.service.port }}, targetPort: http}
