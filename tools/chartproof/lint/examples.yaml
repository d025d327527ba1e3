# A minimal example for each rule: the `files` of a chart, the faulty text in one of them (`was`),
# and its fix (`is`). `chartproof lint --explain` shows them, and a test runs them.
# `fixed_values` are values that the fixed chart requires.
selector-matches-its-pods:
  files:
    templates/all.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector:
          matchLabels: {app: web}
        template:
          metadata:
            labels: {app: wbe}
          spec:
            containers: [{name: web, image: web:1}]
  was: "{app: wbe}"
  is: "{app: web}"
quantity-is-valid:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            resources:
              limits: {memory: 128MiB}
  was: "128MiB"
  is: "128Mi"
pod-is-valid:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            livenessProbe: {httpGet: {port: 80}, tcpSocket: {port: 80}}
  was: "{httpGet: {port: 80}, tcpSocket: {port: 80}}"
  is: "{httpGet: {port: 80}}"
object-is-valid:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        type: ClusterIP
        ports: [{port: 80, nodePort: 30080}]
  was: "type: ClusterIP"
  is: "type: NodePort"
custom-resource-fits-its-crd:
  files:
    crds/backups.yaml: |
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: backups.example.com
      spec:
        group: example.com
        scope: Namespaced
        names: {kind: Backup, plural: backups}
        versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  spec: {type: object, properties: {copies: {type: integer}}}
    templates/all.yaml: |
      apiVersion: example.com/v1
      kind: Backup
      metadata:
        name: {{ .Release.Name }}
      spec:
        copy: 3
  was: "copy: 3"
  is: "copies: 3"
helm-accepts-the-schema:
  files:
    values.schema.json: |
      {
        "$defs": {"port": {"type": "integer"}},
        "properties": {"port": {"$ref": "port.json"}}
      }
  was: "port.json"
  is: "#/$defs/port"
release-fits-its-secret:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Secret
      metadata:
        name: {{ .Release.Name }}-seed
      data:
        seed: {{ randBytes 900000 }}
  was: "900000"
  is: "32"
selectors-do-not-overlap:
  files:
    templates/all.yaml: |
      {{- range $component := list "web" "worker" }}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: {{ $.Release.Name }}-{{ $component }}
      spec:
        selector:
          matchLabels: {app: shop}
        template:
          metadata:
            labels: {app: shop, component: {{ $component }}}
          spec:
            containers: [{name: main, image: main:1}]
      {{- end }}
  was: "matchLabels: {app: shop}"
  is: "matchLabels: {app: shop, component: {{ $component }}}"
service-selects-pods:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector: {app: wbe}
        ports: [{port: 80}]
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web}
      spec:
        containers: [{name: web, image: web:1}]
  was: "{app: wbe}"
  is: "{app: web}"
policy-selects-pods:
  files:
    templates/all.yaml: |
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        minAvailable: 1
        selector:
          matchLabels: {app: web, tier: front}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web}
      spec:
        containers: [{name: web, image: web:1}]
  was: "{app: web, tier: front}"
  is: "{app: web}"
policy-peer-selects-pods:
  files:
    templates/all.yaml: |
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        podSelector: {}
        ingress:
          - from:
              - podSelector:
                  matchLabels: {app: wbe, release: {{ .Release.Name }}}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web, release: {{ .Release.Name }}}
      spec:
        containers: [{name: web, image: web:1}]
  was: "app: wbe"
  is: "app: web"
monitor-finds-its-targets:
  files:
    templates/all.yaml: |
      apiVersion: monitoring.coreos.com/v1
      kind: ServiceMonitor
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector:
          matchLabels: {app: web}
        endpoints: [{port: metrics}]
      ---
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector: {app: web}
        ports: [{name: metrics, port: 9102}]
  was: "  name: {{ .Release.Name }}-web\nspec:\n  selector: {app"
  is: "  name: {{ .Release.Name }}-web\n  labels: {app: web}\nspec:\n  selector: {app"
target-port-is-a-container-port:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector: {app: web}
        ports: [{port: 80, targetPort: web}]
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web}
      spec:
        containers:
          - name: web
            image: web:1
            ports: [{name: http, containerPort: 8080}]
  was: "targetPort: web"
  is: "targetPort: http"
probe-port-is-a-container-port:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            ports: [{name: http, containerPort: 8080}]
            livenessProbe:
              httpGet: {path: /, port: htpp}
  was: "port: htpp"
  is: "port: http"
backend-port-is-a-service-port:
  files:
    templates/all.yaml: |
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        defaultBackend:
          service:
            name: {{ .Release.Name }}-web
            port: {number: 8080}
      ---
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        ports: [{name: http, port: 80, targetPort: 8080}]
  was: "{number: 8080}"
  is: "{name: http}"
stateful-set-service-is-headless:
  files:
    templates/all.yaml: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: {{ .Release.Name }}-db
      spec:
        serviceName: {{ .Release.Name }}-db
        selector:
          matchLabels: {app: db}
        template:
          metadata:
            labels: {app: db}
          spec:
            containers: [{name: db, image: db:1}]
      ---
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-db
      spec:
        selector: {app: db}
        ports: [{port: 5432}]
  was: "spec:\n  selector: {app: db}"
  is: "spec:\n  clusterIP: None\n  selector: {app: db}"
reference-names-an-object:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            envFrom:
              - configMapRef: {name: {{ .Release.Name }}-setings}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
  was: "-setings"
  is: "-settings"
reference-names-a-key:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            env:
              - name: COLOUR
                valueFrom:
                  configMapKeyRef: {name: {{ .Release.Name }}-settings, key: color}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data: {colour: blue}
  was: "key: color"
  is: "key: colour"
mount-names-a-volume:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            volumeMounts: [{name: dat, mountPath: /data}]
        volumes: [{name: data, emptyDir: {}}]
  was: "name: dat,"
  is: "name: data,"
object-is-rendered-once:
  files:
    templates/all.yaml: |
      {{- range $component := list "web" "worker" }}
      ---
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: {{ $.Release.Name }}
      {{- end }}
  was: "name: {{ $.Release.Name }}"
  is: "name: {{ $.Release.Name }}-{{ $component }}"
hook-finds-what-it-needs:
  files:
    templates/all.yaml: |
      apiVersion: batch/v1
      kind: Job
      metadata:
        name: {{ .Release.Name }}-migrate
        annotations: {helm.sh/hook: pre-install}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: main
                image: main:1
                envFrom:
                  - configMapRef: {name: {{ .Release.Name }}-settings}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data: {colour: blue}
  was: "-settings\ndata:"
  is: "-settings\n  annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: \"-1\"}\ndata:"
secret-data-is-base64:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Secret
      metadata:
        name: {{ .Release.Name }}-login
      data:
        password: {{ .Values.password }}
    values.yaml: |
      password: "not encoded"
  was: "{{ .Values.password }}"
  is: "{{ .Values.password | b64enc }}"
config-map-holds-no-secret:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        DB_PASSWORD: {{ .Values.password }}
    values.yaml: |
      password: swordfish
  was: "kind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-settings\ndata:"
  is: "kind: Secret\nmetadata:\n  name: {{ .Release.Name }}-settings\nstringData:"
immutable-field-carries-no-version:
  files:
    templates/all.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector:
          matchLabels: {app: web, helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}}
        template:
          metadata:
            labels: {app: web, helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}}
          spec:
            containers: [{name: web, image: web:1}]
  was: "matchLabels: {app: web, helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}}"
  is: "matchLabels: {app: web}"
url-names-a-service:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        url: http://{{ .Release.Name }}-web:8080/
      ---
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        ports: [{name: http, port: 80, targetPort: 8080}]
  was: "-web:8080/"
  is: "-web/"
number-check-accepts-floats:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        {{- if kindIs "int64" .Values.workers }}
        workers: "{{ .Values.workers }}"
        {{- end }}
    values.yaml: |
      workers: 3
  was: kindIs "int64" .Values.workers
  is: or (kindIs "int64" .Values.workers) (kindIs "float64" .Values.workers)
object-fits-its-schema:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        containers:
          - name: web
            image: web:1
            env: [{name: PORT, value: {{ .Values.port }}}]
    values.yaml: |
      port: 8080
  was: "{{ .Values.port }}"
  is: "{{ .Values.port | quote }}"
api-is-served:
  files:
    templates/all.yaml: |
      apiVersion: policy/v1beta1
      kind: PodDisruptionBudget
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        selector:
          matchLabels: {app: web}
  was: "policy/v1beta1"
  is: "policy/v1"
name-fits-its-limits:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}-management
      spec:
        ports: [{port: 15672}]
  was: "{{ .Release.Name }}-management"
  is: "{{ .Release.Name | trunc 52 }}-management"
text-is-filled-in:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        host: {{ printf "www.%s" .Values.domain }}
  was: "{{ printf \"www.%s\" .Values.domain }}"
  is: "{{ printf \"www.%s\" (required \"domain must be given\" .Values.domain) }}"
  fixed_values: {domain: example.com}
yaml-key-is-unique:
  files:
    values.yaml: |
      web:
        port: 80
      worker:
        replicas: 1
      web:
        debug: true
  was: "  port: 80\nworker:\n  replicas: 1\nweb:\n"
  is: "  port: 80\n"
autoscaled-workload-sets-no-replicas:
  files:
    templates/all.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: web
      spec:
        replicas: 2
        selector:
          matchLabels: {app: web}
        template:
          metadata:
            labels: {app: web}
          spec:
            containers: [{name: web, image: web:1}]
      ---
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata:
        name: web
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
        maxReplicas: 9
  was: "  replicas: 2\n"
  is: ""
namespace-is-set-everywhere:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: web
        namespace: {{ .Release.Namespace }}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: jobs
        namespace: {{ .Release.Namespace }}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: mail
  was: "name: mail"
  is: "name: mail\n  namespace: {{ .Release.Namespace }}"
override-is-read:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        replicas: {{ .Values.replicas | quote }}
    values.yaml: |
      replicas: 1
    values-prod.yaml: |
      replcias: 3
  was: "replcias"
  is: "replicas"
value-is-read:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        port: {{ .Values.prot | quote }}
    values.yaml: |
      port: 80
  was: ".Values.prot"
  is: ".Values.port"
policy-port-is-a-container-port:
  files:
    templates/all.yaml: |
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata:
        name: {{ .Release.Name }}-web
      spec:
        podSelector: {matchLabels: {app: web}}
        ingress: [{ports: [{port: 80}]}]
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web}
      spec:
        containers: [{name: web, image: web:1, ports: [{name: http, containerPort: 8080}]}]
  was: "port: 80}"
  is: "port: http}"
spread-counts-its-own-pods:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}-web
        labels: {app: web}
      spec:
        topologySpreadConstraints:
          - topologyKey: topology.kubernetes.io/zone
            maxSkew: 1
            whenUnsatisfiable: ScheduleAnyway
            labelSelector: {matchLabels: {app: wbe}}
        containers: [{name: web, image: web:1}]
  was: "{app: wbe}"
  is: "{app: web}"
path-names-a-mounted-file:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}
      data: {app.yml: ""}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}
      spec:
        containers:
          - name: web
            image: web:1
            args: [--config=/etc/web/app.yaml]
            volumeMounts: [{name: settings, mountPath: /etc/web}]
        volumes: [{name: settings, configMap: {name: {{ .Release.Name }}}}]
  was: /etc/web/app.yaml
  is: /etc/web/app.yml
container-is-in-the-pod:
  files:
    templates/all.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: {{ .Release.Name }}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: web:1}]
      ---
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata:
        name: {{ .Release.Name }}
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}}
        maxReplicas: 3
        metrics:
          - type: ContainerResource
            containerResource:
              name: cpu
              container: app
              target: {type: Utilization, averageUtilization: 80}
  was: "container: app"
  is: "container: web"
item-is-listed-once:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Service
      metadata:
        name: {{ .Release.Name }}
      spec:
        ports:
          - {name: http, port: 80}
          - {name: http, port: 9090}
  was: "{name: http, port: 9090}"
  is: "{name: metrics, port: 9090}"
default-can-be-overridden:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: {{ .Release.Name }}-settings
      data:
        cache: "{{ default true .Values.cache }}"
    values.yaml: |
      cache: true
  was: default true .Values.cache
  is: .Values.cache
dependency-fits-its-version:
  files:
    Chart.yaml: |
      apiVersion: v2
      name: example
      version: 1.0.0
      dependencies:
        - name: store
          alias: database
          version: 1.x.x
    charts/store/Chart.yaml: |
      apiVersion: v2
      name: store
      version: 2.0.0
  was: "version: 1.x.x"
  is: "version: 2.x.x"
container-names-differ:
  files:
    templates/all.yaml: |
      apiVersion: v1
      kind: Pod
      metadata:
        name: {{ .Release.Name }}
      spec:
        initContainers: [{name: web, image: migrate:1}]
        containers: [{name: web, image: web:1}]
  was: "{name: web, image: migrate:1}"
  is: "{name: migrate, image: migrate:1}"
