# A ConfigMap named after its checksum is renamed harmlessly.
version: 1.1.0
old:
  values.yaml: |
    color: red
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings-{{ sha256sum .Values.color | trunc 8 }}
    data:
      color: {{ .Values.color | default "none" | quote }}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings-red
    data:
      color: {{ .Values.color | default "none" | quote }}
new:
  values.yaml: |
    color: blue
  templates/all.yaml:
    "name: settings-red": "name: settings-blue"
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values color: has a new default
         color: "red" -> "blue"
  minor  ConfigMap/settings-red: is renamed ConfigMap/settings-blue: references to it break
         data.color: "red" -> "blue"
  patch  ConfigMap/settings-b1f51a51: is now ConfigMap/settings-16477688: its name includes a checksum or version
         data.color: "red" -> "blue"
  verdict: minor (2 minor, 1 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
