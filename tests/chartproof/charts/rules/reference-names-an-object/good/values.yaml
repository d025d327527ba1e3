existingSecret: made-elsewhere
coincidence: literal
byTemplate: "{{ .Release.Namespace }}-made-elsewhere"
listed:
  - name: first
    secret: listed-elsewhere
