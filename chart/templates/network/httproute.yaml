{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.broker.enabled .Values.httpRoute.enabled -}}
{{- $scope := dict "root" . "component" "broker" -}}
{{- with .Values.httpRoute -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick . "annotations") $scope) | nindent 2 }}
spec:
  parentRefs:
    {{- toYaml .parentRefs | nindent 4 }}
  {{- with .hostnames }}
  hostnames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - {{ with $.Values.broker.managementPath -}}
      matches:
        - path:
            type: PathPrefix
            value: {{ . }}
      {{ end -}}
      backendRefs:
        - name: {{ include "rabbitmq-workers.componentName" $scope }}
          port: {{ $.facts.uiPort.number }}
{{- end }}
{{- end }}
