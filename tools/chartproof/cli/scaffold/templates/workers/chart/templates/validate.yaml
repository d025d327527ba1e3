{{- /* Checks for conflicting values, which the schema can't express. */ -}}
{{- $faults := list -}}
{{- range (include "chart-name.workers" . | fromJson).workers -}}
{{- with .values.autoscaling -}}
{{- if and .enabled (gt (int .minReplicas) (int .maxReplicas)) -}}
{{- $faults = append $faults (printf "autoscaling.minReplicas is %d, more than maxReplicas, %d" (int .minReplicas) (int .maxReplicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if $faults -}}
{{- fail (printf "these values conflict:\n- %s" (uniq $faults | join "\n- ")) -}}
{{- end -}}
