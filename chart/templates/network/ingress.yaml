{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.broker.enabled .Values.ingress.enabled -}}
{{- $scope := dict "root" . "component" "broker" -}}
{{- with .Values.ingress -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick . "annotations") $scope) | nindent 2 }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  rules:
    {{- range .hosts }}
    - host: {{ . | quote }}
      http:
        paths:
          - path: {{ $.Values.broker.managementPath | default "/" }}
            pathType: Prefix
            backend:
              service:
                name: {{ include "rabbitmq-workers.componentName" $scope }}
                port:
                  name: {{ $.facts.uiPort.name }}
    {{- end }}
  {{- with .tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
