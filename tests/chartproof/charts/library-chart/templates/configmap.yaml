{{ include "library.configmap" . }}
