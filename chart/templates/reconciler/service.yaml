{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $scope := dict "root" . "component" "reconciler" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  # Before it is ready, it can say why.
  publishNotReadyAddresses: true
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      appProtocol: http
{{- end }}
