{{- if .Values.port }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: literal
data:
  conf: |
    port={{ .Values.port }}
    debug=false
{{- end -}}
