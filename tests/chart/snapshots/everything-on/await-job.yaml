apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    argocd.argoproj.io/hook: Skip
    example.com/owner: orders
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/component: await
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  activeDeadlineSeconds: 540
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
        app.kubernetes.io/component: await
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
    spec:
      automountServiceAccountToken: false
      containers:
        - name: await
          command:
            - python3
            - -m
            - admin
            - wait
            - --timeout=240
            - '<masked>'
            - --hosts
            - orders-broker-0.orders-broker-nodes.default.svc.cluster.example.
            - orders-broker-1.orders-broker-nodes.default.svc.cluster.example.
            - orders-broker-2.orders-broker-nodes.default.svc.cluster.example.
            - orders-broker-3.orders-broker-nodes.default.svc.cluster.example.
            - orders-broker-4.orders-broker-nodes.default.svc.cluster.example.
          env:
            - name: CHECKSUM
              value: '<masked>'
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
  ttlSecondsAfterFinished: 3600
