{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.scaler -}}
{{- $login := .facts.users.scaler.login -}}
{{- $scope := dict "root" . "component" "scaler" -}}
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  secretTargetRef:
    - parameter: username
      name: {{ quote $login.secret }}
      key: {{ quote $login.usernameKey }}
    - parameter: password
      name: {{ quote $login.secret }}
      key: {{ quote $login.passwordKey }}
    {{- if and .Values.broker.tls.enabled .facts.tls.keys.ca }}
    - parameter: ca
      name: {{ quote .facts.tls.server }}
      key: {{ quote .facts.tls.keys.ca }}
  # KEDA ignores the CA without this parameter, and doesn't read it from the trigger.
  configMapTargetRef:
    - parameter: tls
      name: {{ include "rabbitmq-workers.componentName" $scope }}
      key: tls
{{- end }}
{{- end }}
