{
  "apiVersion": "v1",
  "kind": "List",
  "items": [
    {
      "apiVersion": "v1",
      "kind": "Service",
      "metadata": {"name": "{{ .Release.Name }}-queue"},
      "spec": {
        "selector": {"clinic/part": "queue", "clinic/release": "{{ .Release.Name }}"},
        "ports": [
          {"name": "amqp", "port": 5672},
          {"name": "http", "port": 15672, "targetPort": "console"}
        ]
      }
    },
    {
      "apiVersion": "apps/v1",
      "kind": "DaemonSet",
      "metadata": {"name": "{{ .Release.Name }}-queue"},
      "spec": {
        "selector": {"matchExpressions": [
          {"key": "clinic/part", "operator": "In", "values": ["queue"]},
          {"key": "clinic/release", "operator": "In", "values": ["{{ .Release.Name }}"]}
        ]},
        "template": {
          "metadata": {"labels": {"clinic/part": "queue", "clinic/release": "{{ .Release.Name }}"}},
          "spec": {
            "containers": [{
              "name": "queue",
              "image": "registry.example.com/queue:11",
              "ports": [
                {"name": "amqp", "containerPort": 5672},
                {"name": "console", "containerPort": 15672}
              ],
              "envFrom": [{"secretRef": {"name": "{{ .Release.Name }}-queue-login"}}],
              "livenessProbe": {"httpGet": {"path": "/alive", "port": 15672}},
              "lifecycle": {"preStop": {"httpGet": {"path": "/drain", "port": "console"}}}
            }]
          }
        }
      }
    },
    {
      "apiVersion": "v1",
      "kind": "Secret",
      "metadata": {"name": "{{ .Release.Name }}-queue-login"},
      "stringData": {"USER": "clinic", "COOKIE": "{{ randAlpha 20 }}"}
    }
  ]
}
