{{/*
Computes the data that several templates need, the "facts", and stores it in the root context as
`.facts`. Every manifest template starts by including this helper. Only the first include does the
work, which halves the time of a render.

Each step takes the root context, and may read the facts of earlier steps. A step's comment lists
the facts that it sets. The steps of a component are in the _facts.tpl of its folder, and no other
file sets a fact.
*/}}
{{- define "rabbitmq-workers.facts" -}}
  {{- if not (hasKey . "facts") -}}
    {{- include "rabbitmq-workers.facts.values" . -}}
    {{- include "rabbitmq-workers.facts.names" . -}}
    {{- include "rabbitmq-workers.facts.ownership" . -}}

    {{- include "rabbitmq-workers.facts.liveStatefulSet" . -}}
    {{- include "rabbitmq-workers.facts.replicas" . -}}
    {{- include "rabbitmq-workers.facts.liveBrokers" . -}}
    {{- include "rabbitmq-workers.facts.version" . -}}
    {{- include "rabbitmq-workers.facts.ports" . -}}
    {{- include "rabbitmq-workers.facts.clientService" . -}}
    {{- include "rabbitmq-workers.facts.tls" . -}}

    {{- include "rabbitmq-workers.facts.workers" . -}}
    {{- include "rabbitmq-workers.facts.workerGroups" . -}}
    {{- include "rabbitmq-workers.facts.customImages" . -}}
    {{- include "rabbitmq-workers.adaptToOpenShift" . -}}
    {{- include "rabbitmq-workers.facts.resources" . -}}
    {{- include "rabbitmq-workers.facts.credentials" . -}}
    {{- include "rabbitmq-workers.facts.externalPorts" . -}}

    {{- if .facts.hasReconciler -}}
      {{- include "rabbitmq-workers.facts.topology" . -}}
      {{- include "rabbitmq-workers.facts.state" . -}}
      {{- include "rabbitmq-workers.facts.reconcilerPods" . -}}
    {{- end -}}

    {{- include "rabbitmq-workers.facts.brokerFiles" . -}}
    {{- include "rabbitmq-workers.facts.revision" . -}}
  {{- end -}}
{{- end -}}

{{/*
Prepares .Values: removes nulls, and evaluates templates in the names of existing objects.
- queuesWithNulls: `queues` before its nulls are removed. A null in a queue's entry cancels a limit
  or an argument that the queue would inherit from `queueDefaults`.
*/}}
{{- define "rabbitmq-workers.facts.values" -}}
  {{- $_ := set . "facts" (dict "queuesWithNulls" (deepCopy .Values.queues)) -}}

  {{- /* Workers keep their nulls for now: worker.mergeValues uses them to cancel inherited values. */ -}}
  {{- include "rabbitmq-workers.dropNulls" (omit .Values "producer" "consumer" "workers") -}}
  {{- range $name, $worker := .Values.workers -}}
    {{- if not $worker -}}
      {{- $_ := unset $.Values.workers $name -}}
    {{- end -}}
  {{- end -}}

  {{- with include "rabbitmq-workers.checks.templates" . | include "rabbitmq-workers.unwrap" -}}
    {{- fail (print "invalid values:" .) -}}
  {{- end -}}
  {{- include "rabbitmq-workers.evaluateNames" . -}}
{{- end -}}

{{/*
- fullname: the prefix of every object's name.
- broker: the name of the broker's objects.
- releaseLabels: the labels that select every pod in the release, as YAML.
- labels, labelsText: the other labels of every object, as a map and as YAML.
*/}}
{{- define "rabbitmq-workers.facts.names" -}}
  {{- $_ := set .facts "fullname" (include "rabbitmq-workers.fullname" .) -}}
  {{- $_ := set .facts "broker" (printf "%s-broker" .facts.fullname) -}}

  {{- $_ := set .facts "releaseLabels" (toYaml (dict
        "app.kubernetes.io/name" (include "rabbitmq-workers.name" .)
        "app.kubernetes.io/instance" .Release.Name)) -}}

  {{- $chart := printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." -}}
  {{- $_ := set .facts "labels" (merge (dict) .Values.commonLabels (dict
        "app.kubernetes.io/part-of" .Chart.Name
        "app.kubernetes.io/version" .Chart.AppVersion
        "app.kubernetes.io/managed-by" .Release.Service
        "helm.sh/chart" $chart)) -}}
  {{- $_ := set .facts "labelsText" (toYaml .facts.labels) -}}
{{- end -}}

{{/*
- resources: the requests and limits of the `broker` and the `reconciler`.
- memory: the brokers' memory and disk thresholds, see broker/_broker.tpl.

This step also completes the resources in each worker's values.
*/}}
{{- define "rabbitmq-workers.facts.resources" -}}
  {{- $fromValues := dict "broker" .Values.broker.resources "reconciler" .Values.reconciler.resources -}}
  {{- $_ := set .facts "resources" (deepCopy $fromValues) -}}

  {{- /*
  The broker's memory request defaults to its limit. Kubernetes would do the same in the pod, but
  admission policies look for the request in the StatefulSet.
  */ -}}
  {{- $request := dig "limits" "memory" "1Gi" .facts.resources.broker -}}
  {{- $_ := merge .facts.resources.broker (dict "requests" (dict "memory" $request)) -}}

  {{- range $path, $resources := .facts.resources -}}
    {{- include "rabbitmq-workers.fitResources" (dict "path" $path "resources" $resources) -}}
  {{- end -}}
  {{- range .facts.workers -}}
    {{- include "rabbitmq-workers.worker.requestMemory" . -}}
    {{- include "rabbitmq-workers.fitResources" (dict
          "path" .path
          "resources" .componentValues.resources
          "overrides" .overrides.resources) -}}
  {{- end -}}

  {{- $_ := set .facts "memory" (include "rabbitmq-workers.broker.memory" . | fromJson) -}}
{{- end -}}
