seen: {{ .Values.broker.replicas }}
