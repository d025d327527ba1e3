apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
data:
  plain: not encoded at all
  number: 5672
  unpadded: c2VjcmV0Cg
  twice: {{ "a plain password" | b64enc | b64enc }}
