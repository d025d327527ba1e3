apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-web
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
---
apiVersion: example.com/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-of-a-resource-definition
---
{{ if semverCompare "<1.26-0" .Capabilities.KubeVersion.Version }}
apiVersion: autoscaling/v2beta2
{{ else }}
apiVersion: autoscaling/v2
{{ end }}
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-web
---
{{ if .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}
apiVersion: policy/v1
{{ else }}
apiVersion: policy/v1beta1
{{ end }}
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-by-kind
---
{{ if .Capabilities.APIVersions.Has "apiregistration.k8s.io/v1" }}
apiVersion: apiregistration.k8s.io/v1
{{ else }}
apiVersion: apiregistration.k8s.io/v1beta1
{{ end }}
kind: APIService
metadata:
  name: v1.by-group.example.com
