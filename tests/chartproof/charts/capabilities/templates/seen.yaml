apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  kubeVersion: {{ .Capabilities.KubeVersion.Version }}
  hasQueues: {{ .Capabilities.APIVersions.Has "example.com/v1" | quote }}
  namespace: {{ .Release.Namespace }}
  upgrade: {{ .Release.IsUpgrade | quote }}
