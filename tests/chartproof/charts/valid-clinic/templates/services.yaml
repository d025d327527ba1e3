{{- range $name, $settings := .Values.services }}
{{- $about := dict "root" $ "name" $name "settings" $settings }}
---
{{ include "parts.service" $about }}
---
{{ include "parts.deployment" $about }}
{{- end }}
