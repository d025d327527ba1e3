existingSecret: made-elsewhere
coincidence: literal
ownByTemplate: "{{ .Release.Name }}-typo"
