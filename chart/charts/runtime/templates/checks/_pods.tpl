{{/*
Reports each Secret, ConfigMap or key for which a broker's new pod would wait, after Kubernetes has
stopped the old pod. While no broker is ready, as in a first install, the object may come later.
*/}}
{{- define "rabbitmq-workers.checks.brokerReferences" -}}
  {{- if and .facts.liveBrokers.isReady .facts.restartsBrokers }}
    {{- $broker := .Values.broker }}

    {{- /* checks.existingSecret reports the keys of these two Secrets, and checks.cookie has better advice. */}}
    {{- $secrets := dict "tls" (and $broker.tls.enabled $broker.tls.existingSecret) }}
    {{- if and $broker.auth.existingSecret (not (include "rabbitmq-workers.checks.cookie" .)) }}
      {{- $_ := set $secrets "auth" $broker.auth.existingSecret }}
    {{- end }}
    {{- range $section, $name := $secrets }}
      {{- $scope := dict "root" $ "path" (printf "broker.%s.existingSecret" $section) "kind" "Secret" }}
      {{- include "rabbitmq-workers.checks.reference" (set $scope "reference" (dict "name" $name)) }}
    {{- end }}

    {{- $values := pick $broker "env" "envFrom" }}
    {{- range $key, $list := pick $broker "extraVolumes" "extraContainers" "extraInitContainers" }}
      {{- $_ := set $values $key (include "rabbitmq-workers.rendered" (dict "root" $ "value" $list) | fromYamlArray) }}
    {{- end }}
    {{- range $key, $value := $values }}
      {{- include "rabbitmq-workers.checks.referencesIn" (dict "root" $ "path" (print "broker." $key) "value" $value) }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Checks the fields that name a Secret or ConfigMap, such as `secret` and `configMapKeyRef`, at any depth
of a value. The schema doesn't look inside containers and volumes, so the value can have any shape.
Usage: dict "root" $ "path" PATH "value" MAP_OR_LIST
*/}}
{{- define "rabbitmq-workers.checks.referencesIn" -}}
  {{- range $field, $child := .value }}
    {{- $kind := toString $field | trimSuffix "Ref" | trimSuffix "Key" | title }}
    {{- if and (has $kind (list "Secret" "ConfigMap")) (kindIs "map" $child) (not $child.optional) }}
      {{- $scope := dict "root" $.root "path" $.path "kind" $kind "reference" $child "canBeOptional" true }}
      {{- include "rabbitmq-workers.checks.reference" $scope }}
    {{- end }}

    {{- if has (kindOf $child) (list "map" "slice") }}
      {{- include "rabbitmq-workers.checks.referencesIn" (dict "root" $.root "path" $.path "value" $child) }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports a reference to a missing object or key. A reference has the fields that Kubernetes gives it:
`name` or `secretName`, and perhaps `key` or `items`.
Usage: dict "root" $ "path" PATH "kind" KIND "reference" MAP ["canBeOptional" true]
*/}}
{{- define "rabbitmq-workers.checks.reference" -}}
  {{- $name := or .reference.secretName .reference.name "" | toString }}
  {{- $wanted := dict "root" .root "kind" .kind "name" $name }}
  {{- $object := dict }}
  {{- if $name }}
    {{- $own := include "rabbitmq-workers.ownObject" $wanted | fromYaml }}
    {{- $object = or $own (lookup "v1" .kind .root.Release.Namespace $name) }}
  {{- end }}
  {{- $present := keys (or $object.stringData $object.data dict) ($object.binaryData | default dict) }}

  {{- $missingKeys := list }}
  {{- range kindIs "slice" .reference.items | ternary .reference.items (list .reference) }}
    {{- if and (kindIs "map" .) .key (not (has (toString .key) $present)) }}
      {{- $missingKeys = append $missingKeys .key }}
    {{- end }}
  {{- end }}

  {{- $isMissing := and $name (or (not $object) $missingKeys) (ne $object.kind "Certificate") }}
  {{- if and $isMissing (not (include "rabbitmq-workers.isInExtraObjects" $wanted)) }}
    {{- if $object }}
      - {{ .path }} names the {{ .kind }} {{ $name }}, which has no key {{ join ", " $missingKeys }}, so
        a broker would stop.
      {{- if $present }}
        Use one of its keys ({{ sortAlpha $present | join ", " }}), or first add the key to that {{ .kind }}
      {{- else }}
        That {{ .kind }} is empty, so first add what is missing
      {{- end }}
    {{- else }}
      - {{ .path }} names the {{ .kind }} {{ $name }}, but there is no such {{ .kind }}, so a broker
        would stop. Correct the name, or first create that {{ .kind }}
    {{- end }}
    {{- if .canBeOptional -}}
      . If a parent chart or a CSI driver does that later, add `optional: true` to the reference
    {{- else -}}
      . If a parent chart creates the Secret, don't create it by hand. Add it in an upgrade of
        its own, and name it here in the next upgrade
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Prints the chart's own object of this name as YAML, or nothing. For a Secret that cert-manager
creates, that object is the Certificate.
Usage: dict "root" $ "kind" (Secret or ConfigMap) "name" NAME
*/}}
{{- define "rabbitmq-workers.ownObject" -}}
  {{- $templates := dict
        "Secret" (list "broker/secret" "broker/users" "broker/tls-secrets" "broker/certificates" "workers/secret")
        "ConfigMap" (list "broker/configmap" "workers/configmap") -}}
  {{- range get $templates .kind -}}
    {{- range include (printf "%s/%s.yaml" $.root.Template.BasePath .) $.root | splitList "\n---\n" -}}
      {{- if eq (fromYaml . | dig "metadata" "name" "") $.name }}{{ . }}{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Prints "true" if extraObjects has this name. An object there, such as an ExternalSecret, may then create
the Secret or ConfigMap.
Usage: dict "root" $ "name" NAME
*/}}
{{- define "rabbitmq-workers.isInExtraObjects" -}}
  {{- $nameField := printf `[nN]ame: ["']?%s([^\w.-]|$)` (regexQuoteMeta .name) -}}
  {{- if include (print .root.Template.BasePath "/extra-objects.yaml") .root | regexMatch $nameField }}true{{ end -}}
{{- end -}}

{{/*
Reports a container that ends up with both runAsUser 0 and runAsNonRoot, which no kubelet starts. A
container inherits each of the two from the pod, unless it sets its own.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.checks.rootContainers" -}}
  {{- $paths := dict }}
  {{- range list "podSecurityContext" "securityContext" "extraContainers" "extraInitContainers" }}
    {{- $_ := set $paths . (printf "%s.%s" (hasKey $.overrides . | ternary $.path "workerDefaults") .) }}
  {{- end }}

  {{- $contexts := dict $paths.securityContext .componentValues.securityContext }}
  {{- range $key, $containers := pick .componentValues "extraContainers" "extraInitContainers" }}
    {{- range $i, $container := $containers }}
      {{- $_ := set $contexts (printf "%s[%d].securityContext" (get $paths $key) $i) $container.securityContext }}
    {{- end }}
  {{- end }}

  {{- $pod := .componentValues.podSecurityContext | default dict }}
  {{- range $path, $context := $contexts }}
    {{- $own := pick (kindIs "map" $context | ternary $context dict) "runAsUser" "runAsNonRoot" }}
    {{- $isRoot := eq (dig "runAsUser" $pod.runAsUser $own | toString) "0" }}
    {{- if and $isRoot (dig "runAsNonRoot" $pod.runAsNonRoot $own) }}
      {{- $path = empty $own | ternary $paths.podSecurityContext $path }}
      - {{ $path }} leaves a container with runAsUser 0 while runAsNonRoot is true, so Kubernetes would
        not start the pod.
      {{- if contains "Containers[" $path }}
        If the container only runs chown, remove the container. To make its volumes writable, a pod
        needs podSecurityContext.fsGroup instead. Only the brokers have one by default.
      {{- end }}
        If you need root, and your namespace allows root, set {{ $path }}.runAsNonRoot to false
    {{- end }}
  {{- end }}
{{- end -}}
