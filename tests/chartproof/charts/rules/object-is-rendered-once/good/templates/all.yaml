apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: elsewhere
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: {{ .Release.Name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- range list "pre-install" "pre-upgrade" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $.Release.Name }}
  annotations:
    helm.sh/hook: {{ . }}
{{- end }}
{{- range list "one" "two" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  generateName: {{ $.Release.Name }}-{{ . }}-
{{- end }}
