apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    example.com/owner: orders
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-2'
  labels:
    app.kubernetes.io/component: preflight
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  activeDeadlineSeconds: 120
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - status: 'True'
            type: DisruptionTarget
  template:
    metadata:
      annotations:
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/owner: orders
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: preflight
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
    spec:
      automountServiceAccountToken: false
      containers:
        - name: preflight
          command:
            - bash
            - /etc/rabbitmq/conf.d/preflight.sh
          env:
            - name: MAY_MOUNT_PLUGINS
              value: 'true'
          image: registry.example.com/mirror/rabbitmq:4.3.6-management@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: config
              mountPath: /etc/rabbitmq/conf.d
            - name: tmp
              mountPath: /tmp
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
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
      tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Equal
          value: messaging
      volumes:
        - name: config
          configMap:
            name: orders-preflight
        - name: tmp
          emptyDir: {}
  ttlSecondsAfterFinished: 3600
