{{- $about := dict "root" . "component" "database" }}
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: {{ include "shop.name" $about }}
    spec:
      serviceName: {{ include "shop.name" $about }}-members
      selector:
        matchLabels:
          {{- include "shop.labels" $about | nindent 10 }}
      template:
        metadata:
          labels:
            {{- include "shop.labels" $about | nindent 12 }}
        spec:
          serviceAccountName: default
          priorityClassName: system-cluster-critical
          containers:
            - name: postgres
              image: postgres:17
              command: [postgres, --primary={{ .Release.Name }}-database-0.{{ .Release.Name }}-database-members:5432]
              ports:
                - name: sql
                  containerPort: 5432
              startupProbe:
                tcpSocket:
                  port: sql
              volumeMounts:
                - name: data
                  mountPath: /var/lib/postgresql
                  subPath: pgdata
                - name: login
                  mountPath: /run/login
          volumes:
            - name: login
              secret:
                secretName: {{ include "shop.name" $about }}
                defaultMode: 0400
      volumeClaimTemplates:
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: 1Gi}}
  - apiVersion: v1
    kind: Service
    metadata:
      name: {{ include "shop.name" $about }}
    spec:
      selector:
        {{- include "shop.labels" $about | nindent 8 }}
      ports:
        - name: sql
          port: {{ .Values.database.port }}
          targetPort: sql
  - apiVersion: v1
    kind: Service
    metadata:
      name: {{ include "shop.name" $about }}-members
    spec:
      clusterIP: None
      publishNotReadyAddresses: true
      selector:
        {{- include "shop.labels" $about | nindent 8 }}
      ports:
        - name: sql
          port: 5432
  - apiVersion: v1
    kind: Secret
    metadata:
      name: {{ include "shop.name" $about }}
    data:
      username: {{ .Values.database.login.user | b64enc }}
      password: {{ .Values.database.login.word | b64enc }}
      dsn: {{ printf "postgresql://shop:%s@%s-database:5432/shop" (urlquery .Values.database.login.word) .Release.Name | b64enc }}
