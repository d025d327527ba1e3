# Each plants one fault into the sound chart `shop`: in `file` the text `was` becomes `is`.
# Rendered as release `prod` in namespace `sales`, `rule` has to find `object`.

# --- pods and what selects them
- {file: components.yaml, was: "    - name: http\n      port: {{ $settings.port }}\n      targetPort: web", is: "    - name: http\n      port: {{ $settings.port }}\n      targetPort: http", rule: target-port-is-a-container-port, object: Service/prod-front}
- {file: components.yaml, was: "    - name: telemetry\n      port: 9464", is: "    - name: telemetry\n      port: 9646", rule: target-port-is-a-container-port, object: Service/prod-api}
- {file: components.yaml, was: "path: /ready\n              port: web", is: "path: /ready\n              port: http", rule: probe-port-is-a-container-port, object: Deployment/prod-api}
- {file: components.yaml, was: "grpc:\n              port: {{ $settings.port }}", is: "grpc:\n              port: 50051", rule: probe-port-is-a-container-port, object: Deployment/prod-front}
- {file: cache.yaml, was: "tcpSocket:\n                port: 6379", is: "tcpSocket:\n                port: redis", rule: probe-port-is-a-container-port, object: DaemonSet/prod-cache}
- {file: cache.yaml, was: "selector: {app.kubernetes.io/name: cache}", is: "selector: {app.kubernetes.io/name: redis}", rule: service-selects-pods, object: Service/prod-cache}
- {file: cache.yaml, was: "metadata:\n  name: {{ .Release.Name }}-cache\n  labels:", is: "metadata:\n  name: {{ .Release.Name }}-cache\n  namespace: caches\n  labels:", rule: service-selects-pods, object: Service/prod-cache}
- {file: cache.yaml, was: "labels: *cache", is: "labels: {app.kubernetes.io/name: cache}", rule: selector-matches-its-pods, object: DaemonSet/prod-cache}
- {file: components.yaml, was: "  selector:\n    matchLabels:\n      {{- include \"shop.labels\" $about | nindent 6 }}", is: "  selector:\n    matchLabels:\n      app.kubernetes.io/name: shop", rule: selectors-do-not-overlap, object: Deployment/prod-api}
- {file: database.yaml, was: "        matchLabels:\n          {{- include \"shop.labels\" $about | nindent 10 }}", is: "        matchExpressions:\n          - {key: app.kubernetes.io/name, operator: Exists}", rule: selectors-do-not-overlap, object: StatefulSet/prod-database}
- {file: components.yaml, was: "values: [{{ $component }}]", is: "values: [{{ $component | title }}]", rule: policy-selects-pods, object: PodDisruptionBudget/prod-front}
- {file: edge.yaml, was: "app.kubernetes.io/component: database", is: "app.kubernetes.io/component: postgres", rule: policy-selects-pods, object: NetworkPolicy/prod-database}
- {file: scaling.yaml, was: "app.kubernetes.io/name: shop", is: "scraped-by: alloy", rule: monitor-finds-its-targets, object: ServiceMonitor/prod}
- {file: scaling.yaml, was: "- port: telemetry", is: "- port: web", rule: monitor-finds-its-targets, object: ServiceMonitor/prod}
- {file: scaling.yaml, was: "- port: sql", is: "- port: 'exporter'", rule: monitor-finds-its-targets, object: PodMonitor/prod-database}
- {file: scaling.yaml, was: "kind: PodMonitor\nmetadata:", is: "kind: PodMonitor\nmetadata:\n  namespace: monitoring", rule: monitor-finds-its-targets, object: PodMonitor/prod-database}

# --- names of objects, and of their keys
- {file: components.yaml, was: "configMapRef:\n                name: {{ $.Release.Name }}-settings", is: "configMapRef:\n                name: {{ $.Chart.Name }}-settings", rule: reference-names-an-object, object: Deployment/prod-api}
- {file: components.yaml, was: "- secret:\n                  name: {{ $.Release.Name }}-database", is: "- secret:\n                  name: {{ $.Release.Name }}-db", rule: reference-names-an-object, object: Deployment/prod-api}
- {file: components.yaml, was: "serviceAccountName: {{ $.Release.Name }}-runner", is: "serviceAccountName: {{ include \"shop.name\" $about }}", rule: reference-names-an-object, object: Deployment/prod-front}
- {file: components.yaml, was: "imagePullSecrets:\n        - name: {{ $.Release.Name }}-registry", is: "imagePullSecrets:\n        - name: regcred", rule: reference-names-an-object, object: Deployment/prod-api}
- {file: settings.yaml, was: "imagePullSecrets:\n  - name: {{ .Release.Name }}-registry", is: "imagePullSecrets:\n  - name: {{ .Release.Name }}-pull", rule: reference-names-an-object, object: ServiceAccount/prod-runner}
- {file: database.yaml, was: "secretName: {{ include \"shop.name\" $about }}", is: "secretName: {{ include \"shop.name\" $about }}-login", rule: reference-names-an-object, object: StatefulSet/prod-database}
- {file: database.yaml, was: "priorityClassName: system-cluster-critical", is: "priorityClassName: {{ .Release.Name }}-critical", rule: reference-names-an-object, object: StatefulSet/prod-database}
- {file: database.yaml, was: "serviceName: {{ include \"shop.name\" $about }}-members", is: "serviceName: {{ include \"shop.name\" $about }}-headless", rule: reference-names-an-object, object: StatefulSet/prod-database}
- {file: cache.yaml, was: "claimName: {{ .Release.Name }}-spill", is: "claimName: spill-{{ .Release.Name }}", rule: reference-names-an-object, object: DaemonSet/prod-cache}
- {file: settings.yaml, was: "  kind: Role\n  name: {{ .Release.Name }}-watcher", is: "  kind: ClusterRole\n  name: {{ .Release.Name }}-watcher", rule: reference-names-an-object, object: RoleBinding/prod-watchers}
- {file: settings.yaml, was: "namespace: {{ .Release.Namespace }}\n", is: "namespace: default\n", rule: reference-names-an-object, object: RoleBinding/prod-watchers}
- {file: edge.yaml, was: "secretName: {{ .Release.Name }}-edge-tls", is: "secretName: {{ .Release.Name }}-tls", rule: reference-names-an-object, object: Ingress/prod-edge}
- {file: edge.yaml, was: "dict \"/\" \"front\" \"/api\" \"api\"", is: "dict \"/\" \"front\" \"/api\" \"backend\"", rule: reference-names-an-object, object: Ingress/prod-edge}
- {file: edge.yaml, was: "        - name: {{ .Release.Name }}-api", is: "        - namespace: backends\n          name: {{ .Release.Name }}-api", rule: reference-names-an-object, object: GRPCRoute/prod-edge}
- {file: scaling.yaml, was: "kind: Deployment, name: {{ .Release.Name }}-front", is: "kind: Deployment, name: {{ .Release.Name }}-web", rule: reference-names-an-object, object: HorizontalPodAutoscaler/prod-front}
- {file: scaling.yaml, was: "scaleTargetRef:\n    name: {{ .Release.Name }}-api", is: "scaleTargetRef:\n    kind: StatefulSet\n    name: {{ .Release.Name }}-api", rule: reference-names-an-object, object: ScaledObject/prod-api}
- {file: scaling.yaml, was: "authenticationRef:\n        name: {{ .Release.Name }}-scaler", is: "authenticationRef:\n        name: {{ .Release.Name }}-database", rule: reference-names-an-object, object: ScaledObject/prod-api}
- {file: jobs/nightly.yaml, was: "key: dsn", is: "key: url", rule: reference-names-a-key, object: CronJob/prod-nightly}
- {file: jobs/nightly.yaml, was: "-overrides\n                    optional: true", is: "-overrides\n                    optional: false", rule: reference-names-an-object, object: CronJob/prod-nightly}
- {file: _helpers.tpl, was: "key: password", is: "key: postgres-password", rule: reference-names-a-key, object: Job/prod-migrate}
- {file: components.yaml, was: "- key: username", is: "- key: user", rule: reference-names-a-key, object: Deployment/prod-front}
- {file: edge.yaml, was: "  tls.key: key", is: "  tls.pem: key", rule: reference-names-a-key, object: Ingress/prod-edge}
- {file: scaling.yaml, was: "- parameter: password\n      name: {{ .Release.Name }}-database\n      key: password", is: "- parameter: password\n      name: {{ .Release.Name }}-database\n      key: secret", rule: reference-names-a-key, object: TriggerAuthentication/prod-scaler}
- {file: scaling.yaml, was: "          name: {{ .Release.Name }}-database\n          key: password", is: "          name: {{ .Release.Name }}-database\n          key: pass", rule: reference-names-a-key, object: ServiceMonitor/prod}
- {file: components.yaml, was: "subPath: proxy.conf", is: "subPath: nginx.conf", rule: mount-names-a-volume, object: Deployment/prod-api}
- {file: database.yaml, was: "        - metadata:\n            name: data", is: "        - metadata:\n            name: pgdata", rule: mount-names-a-volume, object: StatefulSet/prod-database}
- {file: cache.yaml, was: "volumes:\n        - name: spill", is: "volumes:\n        - name: overflow", rule: mount-names-a-volume, object: DaemonSet/prod-cache}

# --- ports of Services, and addresses
- {file: edge.yaml, was: "port: {name: http}", is: "port: {number: 80}", rule: backend-port-is-a-service-port, object: Ingress/prod-edge}
- {file: edge.yaml, was: "port: 8000\n          weight: 100", is: "port: 3000\n          weight: 100", rule: backend-port-is-a-service-port, object: GRPCRoute/prod-edge}
- {file: database.yaml, was: "      clusterIP: None\n", is: "", rule: stateful-set-service-is-headless, object: StatefulSet/prod-database}
- {file: ../files/proxy.conf, was: "server NAME-api:8000;", is: "server NAME-api:8080;", rule: url-names-a-service, object: ConfigMap/prod-settings}
- {file: ../files/proxy.conf, was: "proxy_pass http://api.shop.example.com/;", is: "proxy_pass http://backend/;", rule: url-names-a-service, object: ConfigMap/prod-settings}
- {file: components.yaml, was: "- redis://{{ $.Release.Name }}-cache/0", is: "- http://{{ $.Release.Name }}-cache/0", rule: url-names-a-service, object: Deployment/prod-front}
- {file: components.yaml, was: "command: [sh, -c, \"until nc -z {{ $.Release.Name }}-database 5432;", is: "command: [sh, -c, \"until curl telnet://{{ $.Release.Name }}-postgres:5432;", rule: url-names-a-service, object: Deployment/prod-api}
- {file: _helpers.tpl, was: "value: {{ .Release.Name }}-database.{{ .Release.Namespace }}.svc", is: "value: {{ .Release.Name }}-database.default.svc", rule: url-names-a-service, object: Deployment/prod-api}
- {file: _helpers.tpl, was: "value: {{ .Values.database.port | quote }}", is: "value: '5433'", rule: url-names-a-service, object: Deployment/prod-front}
- {file: database.yaml, was: "--primary={{ .Release.Name }}-database-0.{{ .Release.Name }}-database-members:5432", is: "--primary={{ .Release.Name }}-database-0.{{ .Release.Name }}-database-nodes:5432", rule: url-names-a-service, object: StatefulSet/prod-database}
- {file: database.yaml, was: "@%s-database:5432/shop", is: "@%s-database:3306/shop", rule: url-names-a-service, object: Secret/prod-database}
- {file: settings.yaml, was: "{{ .Release.Name }}-mail:2525", is: "{{ .Release.Name }}-mail:25000", rule: url-names-a-service, object: ConfigMap/prod-settings}
- {file: settings.yaml, was: "nats://{{ .Release.Name }}-cache", is: "nats://{{ .Release.Name }}-events", rule: url-names-a-service, object: ConfigMap/prod-settings}
- {file: scaling.yaml, was: "address: {{ .Release.Name }}-cache:6379", is: "address: {{ .Release.Name }}-cache:6380", rule: url-names-a-service, object: ScaledObject/prod-api}
- {file: ../charts/mail/templates/relay.yaml, was: "-front:3000/", is: "-frontend:3000/", rule: url-names-a-service, object: Deployment/prod-mail}

# --- time, doubles, secrets, upgrades
- {file: jobs/migrate.yaml, was: "-migrate\n  annotations:\n    \"helm.sh/hook\": post-install,pre-upgrade", is: "-migrate\n  annotations:\n    \"helm.sh/hook\": pre-install,pre-upgrade", rule: hook-finds-what-it-needs, object: Job/prod-migrate}
- {file: jobs/migrate.yaml, was: "\"helm.sh/hook-weight\": \"1\"", is: "\"helm.sh/hook-weight\": \"30\"", rule: hook-finds-what-it-needs, object: Job/prod-migrate}
- {file: jobs/migrate.yaml, was: "\"helm.sh/hook-weight\": \"3\"", is: "\"helm.sh/hook-weight\": \"-1\"", rule: hook-finds-what-it-needs, object: Job/prod-migrate}
- {file: cache.yaml, was: "kind: PersistentVolumeClaim\nmetadata:", is: "kind: PersistentVolumeClaim\nmetadata:\n  annotations: {helm.sh/hook: post-upgrade}", rule: hook-finds-what-it-needs, object: DaemonSet/prod-cache}
- {file: components.yaml, was: "kind: PodDisruptionBudget\nmetadata:\n  name: {{ include \"shop.name\" $about }}", is: "kind: PodDisruptionBudget\nmetadata:\n  name: {{ $.Release.Name }}", rule: object-is-rendered-once, object: PodDisruptionBudget/prod}
- {file: ../charts/mail/templates/relay.yaml, was: "kind: Service\nmetadata:\n  name: {{ .Release.Name }}-mail", is: "kind: Service\nmetadata:\n  name: {{ .Release.Name }}-cache", rule: object-is-rendered-once, object: Service/prod-cache}
- {file: database.yaml, was: "username: {{ .Values.database.login.user | b64enc }}", is: "username: {{ .Values.database.login.word | quote }}", rule: secret-data-is-base64, object: Secret/prod-database}
- {file: settings.yaml, was: "{{ `{\"auths\": {}}` | b64enc }}", is: "{{ `{\"auths\": {}}` | b64enc | b64enc }}", rule: secret-data-is-base64, object: Secret/prod-registry}
- {file: settings.yaml, was: "\"session\": {\"token\": \"${SESSION_TOKEN}\"}}", is: "\"db\": \"postgresql://shop:horse@db.example.com/\"}", rule: config-map-holds-no-secret, object: ConfigMap/prod-settings}
- {file: settings.yaml, was: "PASSWORD_FILE: /run/login/password", is: "ADMIN_PASSPHRASE: {{ .Values.database.login.word }}", rule: config-map-holds-no-secret, object: ConfigMap/prod-settings}
- {file: components.yaml, was: "- --cache\n", is: "- --session-token=f00ba7\n            - --cache\n", rule: config-map-holds-no-secret, object: Deployment/prod-api}
- {file: _helpers.tpl, was: "{{- define \"shop.labels\" -}}", is: "{{- define \"shop.labels\" -}}\napp.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}", rule: immutable-field-carries-no-version, object: StatefulSet/prod-database}
- {file: database.yaml, was: "            name: data\n          spec:", is: "            name: data\n            annotations: {made-by: \"{{ .Chart.Name }}-{{ .Chart.Version }}\"}\n          spec:", rule: immutable-field-carries-no-version, object: StatefulSet/prod-database}
- {file: ../charts/mail/templates/relay.yaml, was: "matchLabels: {mail: {{ .Release.Name }}}", is: "matchLabels: {mail: {{ .Release.Name }}, v: \"{{ .Chart.Version }}\"}", rule: immutable-field-carries-no-version, object: Deployment/prod-mail}
- {file: components.yaml, was: "- name: wait\n", is: "- name: api\n", rule: container-names-differ, object: Deployment/prod-api}  # an init container with the name of a container
