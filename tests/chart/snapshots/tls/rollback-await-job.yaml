apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    argocd.argoproj.io/hook: Skip
    helm.sh/hook: post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/component: await
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 420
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
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: await
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: await
          command:
            - python3
            - -m
            - admin
            - wait
            - --timeout=120
            - --report-only
            - '<masked>'
            - --hosts
            - release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local.
            - release-name-rabbitmq-workers-broker-1.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local.
            - release-name-rabbitmq-workers-broker-2.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local.
          env:
            - name: CHECKSUM
              value: '<masked>'
            - name: PYTHONPATH
              value: /code
            - name: RECONCILER_URL
              value: http://release-name-rabbitmq-workers-reconciler:8080
          image: docker.io/library/python:3.15.3-slim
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
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-broker
      terminationGracePeriodSeconds: 5
      volumes:
        - name: code
          projected:
            sources:
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler
                  items: '<masked>'
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler-topology
                  items: '<masked>'
  ttlSecondsAfterFinished: 3600
