apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    example.com/owner: orders
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  labels:
    app.kubernetes.io/component: code-check
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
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
        example.com/owner: orders
        linkerd.io/inject: disabled
      labels:
        app.kubernetes.io/component: code-check
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        sidecar.istio.io/inject: 'false'
        team: orders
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
          image: registry.example.com/example/producer:1.2.4@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Never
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
      imagePullSecrets:
        - name: shared-registry
        - name: registry
      nodeSelector:
        disk: any
      restartPolicy: Never
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 20001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
      tolerations:
        - key: spot
          operator: Exists
      volumes:
        - name: code
          secret:
            items:
              - key: fb38d0df-orders.py
                path: orders.py
            secretName: '<masked>'
  ttlSecondsAfterFinished: 3600
