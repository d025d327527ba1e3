{{ if false }}
kind: ConfigMap
{{ end }}
   
