# --reuse-values ignores the new defaults, so the template reads a field of nil.
old:
  values.yaml: |
    port: 80
new:
  values.yaml: |
    port: 80
    stats: {enabled: false}
  templates/stats.yaml: |
    {{ if .Values.stats.enabled }}{{ end }}
version: 1.1.0
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values: helm upgrade --reuse-values fails, because it ignores the new defaults: templates/stats.yaml:1:13: nil pointer evaluating interface {}.enabled
              1 | {{ if .Values.stats.enabled }}{{ end }}
           values at stats: not set, and the template reads stats.enabled
         upgrade with --reset-then-reuse-values, or make the chart accept the old values
  minor  values: one is new
         stats: nothing -> {"enabled": false}
  verdict: minor (2 minor)
  not compared, because no case reached them: templates/stats.yaml:1
  the upgrade fails with --reuse-values
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
