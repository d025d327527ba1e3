{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $scope := dict "root" . "component" "reconciler" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  # Keep an unready reconciler reachable, so that its status can say what is wrong.
  publishNotReadyAddresses: true
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      appProtocol: http
{{- end }}
