{{- /* Not kindIs "int64" .Values.workers. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-converted
data:
  isNumber: "{{ kindIs "int64" (int64 .Values.workers) }}"
