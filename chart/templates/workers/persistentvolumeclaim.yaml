{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if and (eq .resume "volume") (not .values.resume.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict
        "suffix" "resume"
        "annotations" (include "rabbitmq-workers.keep" . | fromYaml)
      ) .) | nindent 2 }}
spec:
  accessModes:
    - ReadWriteOnce
  {{- with .values.resume.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .values.resume.size }}
{{- end }}
{{- end }}
