# A removed value that only matters behind a flag counts as read if a template names it.
version: 2.0.0
old:
  values.yaml: |
    color: red
    extra: false
    shade: dark
    tint: light
    tone: 1
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
      {{- if .Values.extra }}
      shade: {{ .Values.shade }}
      tint: {{ .Values.tint }}
      {{- end }}
new:
  values.yaml: |
    color: red
    extra: false
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
      namespace: {{ .Release.Namespace }}
    data:
      color: {{ .Values.color | default "none" | quote }}
      {{- if .Values.extra }}
      tint: {{ .Values.tint }}
      {{- end }}
level: major
says: |
  shop 1.0.0 -> 2.0.0, 2 cases: defaults, --set extra=true
  major  values shade: is now ignored
         shade: "dark" -> nothing
  minor  values tint: no longer has a default
         tint: "light" -> nothing
  patch  ConfigMap/settings: changes in place
         data.shade: "dark" -> nothing
         data.tint: "light" -> null
         in --set extra=true
  patch  values tone: is removed, and was unused
         tone: 1 -> nothing
  verdict: major (1 major, 1 minor, 2 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
