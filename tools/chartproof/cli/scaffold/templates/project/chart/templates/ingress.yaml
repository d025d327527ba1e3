{{- if .Values.ingress.enabled -}}
{{- $_ := required "ingress.hosts is empty: add a host name" (first .Values.ingress.hosts) -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "chart-name.metadata" (dict "root" . "annotations" .Values.ingress.annotations) | nindent 2 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ . | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "chart-name.fullname" $ }}
                port:
                  name: http
    {{- end }}
  {{- with .Values.ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
