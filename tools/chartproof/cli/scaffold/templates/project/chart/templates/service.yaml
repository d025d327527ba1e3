apiVersion: v1
kind: Service
metadata:
  {{- include "chart-name.metadata" (dict "root" . "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "chart-name.selectorLabels" (dict "root" .) | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
