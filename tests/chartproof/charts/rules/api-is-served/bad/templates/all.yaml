apiVersion: batch/v1beta1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-gone
---
apiVersion: extensions/v1beta1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-group-gone
---
apiVersion: policy/v1beta1
kind: PodSecurityPolicy
metadata:
  name: {{ .Release.Name }}-kind-gone
---
apiVersion: apps/v1
kind: Deploymnet
metadata:
  name: {{ .Release.Name }}-typo
---
apiVersion: v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-other-group
---
apiVersion: batch/v1
metadata:
  name: {{ .Release.Name }}-no-kind
---
apiVersion: app/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-typo-in-group
