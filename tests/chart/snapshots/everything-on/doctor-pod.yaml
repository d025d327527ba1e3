apiVersion: v1
kind: Pod
metadata:
  name: '<masked>'
  annotations:
    config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
    example.com/owner: orders
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: '-1'
    sidecar.istio.io/nativeSidecar: 'true'
  labels:
    app.kubernetes.io/component: doctor
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  activeDeadlineSeconds: 270
  automountServiceAccountToken: false
  containers:
    - name: doctor
      command:
        - python3
        - -m
        - admin
        - doctor
        - --timeout
        - '120'
      env:
        - name: DEFAULT_ADMINISTRATOR
          value: root@orders
        - name: MANAGEMENT_URL
          value: http://orders-broker:15672
        - name: PYTHONPATH
          value: /code
        - name: RECONCILER_URL
          value: http://orders-reconciler:8080
      image: registry.example.com/library/python:3.15.3-slim
      imagePullPolicy: IfNotPresent
      resources:
        limits:
          memory: 256Mi
        requests:
          cpu: 10m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: code
          mountPath: /code/admin
        - name: secrets
          mountPath: /run/secrets/rabbitmq
  dnsConfig:
    options:
      - name: ndots
        value: '2'
  enableServiceLinks: false
  hostAliases:
    - hostnames:
        - ldap.example.com
      ip: '10.1.2.3'
  imagePullSecrets:
    - name: shared-registry
    - name: registry
  nodeSelector:
    disk: ssd
  priorityClassName: messaging
  restartPolicy: Never
  securityContext:
    fsGroup: 999
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 999
    runAsNonRoot: true
    runAsUser: 999
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: orders-rabbitmq
  terminationGracePeriodSeconds: 5
  tolerations:
    - effect: NoSchedule
      key: dedicated
      operator: Equal
      value: messaging
  volumes:
    - name: code
      projected:
        sources:
          - configMap:
              name: orders-reconciler
              items: '<masked>'
          - configMap:
              name: orders-reconciler-topology
              items: '<masked>'
    - name: secrets
      projected:
        sources:
          - configMap:
              name: orders-reconciler-state
              items:
                - key: release.json
                  path: release.json
          - secret:
              name: orders-broker
              items:
                - key: username
                  path: users/administrator/username
                - key: password
                  path: users/administrator/password
              optional: true
