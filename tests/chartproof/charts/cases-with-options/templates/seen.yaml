apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  kept: {{ .Values.kept }}
  namespace: {{ .Release.Namespace }}
  kubeVersion: {{ .Capabilities.KubeVersion.Version }}
  hasQueues: {{ .Capabilities.APIVersions.Has "example.com/v1" | quote }}
  isUpgrade: {{ .Release.IsUpgrade | quote }}
