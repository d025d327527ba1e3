{{- $_ := merge .Values .Values.profile }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-limits
data:
  pods: {{ .Values.limits.pods | quote }}
{{- if and .Values.route.enabled .Values.route.http.enabled }}
  memory: {{ .Values.limits.memory }}
{{- end }}
