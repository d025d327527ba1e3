apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "chart-name.metadata" (dict "root" .) | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "chart-name.selectorLabels" (dict "root" .) | nindent 6 }}
  template:
    metadata:
      {{- include "chart-name.podMetadata" (dict "root" .) | nindent 6 }}
    spec:
      {{- include "chart-name.podSpec" . | nindent 6 }}
      containers:
        - name: web
          image: {{ include "chart-name.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          ports:
            - name: http
              containerPort: {{ .Values.containerPort }}
          {{- with .Values.env }}
          env:
            {{- include "chart-name.env" . | trim | nindent 12 }}
          {{- end }}
          readinessProbe:
            httpGet:
              path: {{ .Values.healthPath }}
              port: http
          livenessProbe:
            httpGet:
              path: {{ .Values.healthPath }}
              port: http
            periodSeconds: 20
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
