apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/component: code-check
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 1800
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
        linkerd.io/inject: disabled
      labels:
        app.kubernetes.io/component: code-check
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
        sidecar.istio.io/inject: 'false'
    spec:
      automountServiceAccountToken: false
      containers:
        - name: check
          command:
            - python3
            - '-I'
            - -c
            - '<masked>'
            - /code
          image: example/backfill:1.0.0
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
              mountPath: /code
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
      volumes:
        - name: code
          secret:
            items:
              - key: 74a11579-invoices.py
                path: invoices.py
              - key: ebdc0efe-models___init__.py
                path: models/__init__.py
              - key: 3e318cd8-models_orders.py
                path: models/orders.py
            secretName: '<masked>'
  ttlSecondsAfterFinished: 3600
