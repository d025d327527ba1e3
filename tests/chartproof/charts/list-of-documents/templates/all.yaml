apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: {{ .Release.Name }}-first
  - apiVersion: v1
    kind: Secret
    metadata:
      name: {{ .Release.Name }}-second
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-third
--- # a separator with a comment
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-fourth
