{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.scaler -}}
{{- $scope := dict "root" . "component" "scaler" -}}
{{- $credentials := dig "users" "scaler" "credentials" dict .facts -}}
{{- $tls := .facts.tls -}}
{{- $ca := and .Values.broker.tls.enabled $tls.keys.ca (dict "name" $tls.server "key" $tls.keys.ca) -}}

{{- if .facts.isShared -}}
  {{- with .Values.externalBroker -}}
    {{- $keys := .management.secretKeys -}}
    {{- $credentials = dict
          "secret" .management.existingSecret
          "usernameKey" $keys.username
          "passwordKey" $keys.password -}}
    {{- if not .management.url -}}
      {{- $_ := set $credentials "urlKey" $keys.url -}}
    {{- end -}}
    {{- $ca = and .tls.existingSecret .tls.secretKeys.ca (dict "name" .tls.existingSecret "key" .tls.secretKeys.ca) -}}
  {{- end -}}
{{- end -}}

apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  secretTargetRef:
    - parameter: username
      name: {{ quote $credentials.secret }}
      key: {{ quote $credentials.usernameKey }}
    - parameter: password
      name: {{ quote $credentials.secret }}
      key: {{ quote $credentials.passwordKey }}
    {{- with $credentials.urlKey }}
    - parameter: host
      name: {{ quote $credentials.secret }}
      key: {{ quote . }}
    {{- end }}
    {{- with $ca }}
    - parameter: ca
      name: {{ quote .name }}
      key: {{ quote .key }}
  # KEDA ignores the CA without this parameter, and doesn't read it from the trigger.
  configMapTargetRef:
    - parameter: tls
      name: {{ include "rabbitmq-workers.componentName" $scope }}
      key: tls
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
data:
  tls: enable
{{- end }}
{{- end }}
