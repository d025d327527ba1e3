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
    {{- $rule := kindIs "map" . | ternary . (dict "host" .) }}
    - host: {{ quote $rule.host }}
      http:
        paths:
          {{- range $rule.paths | default (list dict) }}
          - path: {{ .path | default $.Values.broker.managementPath | default "/" | quote }}
            pathType: {{ .pathType | default "Prefix" }}
            backend:
              service:
                name: {{ include "rabbitmq-workers.componentName" $scope }}
                port:
                  name: {{ $.facts.uiPort.name }}
          {{- end }}
    {{- end }}
  {{- with .tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
