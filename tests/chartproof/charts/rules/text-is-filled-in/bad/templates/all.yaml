apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-printed
data:
  missing: {{ printf "%s" .Values.missing | quote }}
  number: {{ printf "port %s" .Values.port | quote }}
  any: {{ printf "%v" .Values.missing | quote }}
  {{ printf "%v" .Values.missing }}: key
  # <nil> in a comment harms nobody
  config: |
    host = {{ printf "%v" .Values.missing }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-encoded
data:
  address: {{ include "address" . | b64enc }}
