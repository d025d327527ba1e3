apiVersion: v2
name: chart-name
description: What chart-name is, in one sentence
type: application
version: 0.1.0
# The default image tag.
appVersion: "app-version"
# The -0 allows vendor suffixes, as in 1.33.4-gke.1.
kubeVersion: ">=1.29.0-0"
# A placeholder. Replace it with your application's icon.
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA4IDgiPjxyZWN0IHdpZHRoPSI4IiBoZWlnaHQ9IjgiIHJ4PSIxIiBmaWxsPSIjMzI2Y2U1Ii8+PC9zdmc+
maintainers:
  - name: The maintainers of chart-name
