{{- range $name, $colour := .Values.colours }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
data:
  colour: {{ $colour.colour }}
{{- end }}
