# Helm stores a chart's files in the release Secret, which holds 1 MiB, but not a subchart's.
# The parent's templates read these files through .Subcharts.runtime.Files.
apiVersion: v2
name: runtime
description: The programs, alerts and dashboards of the rabbitmq-workers chart
type: library
# The subchart is never published alone, so its version never changes.
version: 0.0.0
