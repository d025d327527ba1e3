apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
data:
  once: {{ "a plain password" | b64enc }}
  empty: ""
  nothing:
  folded: |
    YSBwbGFpbiBwYXNzd29yZCB0aGF0IGlz
    IGxvbmc=
  bytes: {{ "//79/A==" }}
  looks-encoded: {{ "changeitchangeit" | b64enc }}
  short: {{ "abc" | b64enc | b64enc }}
  fernet-key: {{ "thirty-two characters or so, yes" | b64enc | b64enc }}
stringData:
  plain: not encoded at all
