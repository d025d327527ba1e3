{{- include "rabbitmq-workers.facts" . -}}
{{- with .facts.installer -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "worker-installer") | nindent 2 }}
data:
  install.py: |
    {{- $.Subcharts.runtime.Files.Get "installer/install.py" | trim | nindent 4 }}
  {{- if .hasArchive }}
  requirements.txt: |
    {{- $.Subcharts.runtime.Files.Get "installer/requirements.txt" | trim | nindent 4 }}
binaryData:
  workers.tar.bz2: {{ $.Subcharts.runtime.Files.Get "installer/workers.tar.bz2" | b64enc }}
  {{- end }}
{{- end }}
