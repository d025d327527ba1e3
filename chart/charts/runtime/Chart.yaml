# Helm stores a chart's files and templates in the release Secret, which holds 1 MiB, but not a
# subchart's. The parent includes these templates, and reads the files through .Subcharts.runtime.
apiVersion: v2
name: runtime
description: The checks, programs, alerts and dashboards of the rabbitmq-workers chart
type: library
# The subchart is never published alone, so its version never changes.
version: 0.0.0
