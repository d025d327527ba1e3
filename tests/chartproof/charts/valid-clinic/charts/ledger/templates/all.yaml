{{- $name := printf "%s-%s" .Release.Name .Chart.Name }}
{{- $labels := dict "ledger" .Chart.Name "release" .Release.Name }}
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata:
      name: {{ $name }}-peers
    spec:
      clusterIP: None
      selector: {{- toYaml $labels | nindent 8 }}
      ports:
        - {name: peer, port: 7433}
        - {name: sql, port: 7432}
  - apiVersion: v1
    kind: Service
    metadata:
      name: {{ $name }}
    spec:
      selector: {{- toYaml $labels | nindent 8 }}
      ports:
        - {name: sql, port: 7432, targetPort: sql}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: {{ $name }}
    spec:
      serviceName: {{ $name }}-peers
      selector:
        matchLabels: {{- toYaml $labels | nindent 10 }}
      template:
        metadata:
          labels: {{- toYaml $labels | nindent 12 }}
        spec:
          serviceAccountName: {{ .Release.Name }}-ledger
          initContainers:
            - name: backup
              restartPolicy: Always
              image: registry.example.com/backup:11
              ports: [{name: backup, containerPort: 7500}]
              startupProbe:
                httpGet: {port: backup}
              volumeMounts: [{name: events, mountPath: /data, readOnly: true}]
          containers:
            - name: ledger
              image: registry.example.com/ledger:11
              command: [ledger]
              args:
                - --join={{ $name }}-0.{{ $name }}-peers:7433
                - --credentials=/run/keys/admin.key
              envFrom:
                - prefix: LEDGER_
                  configMapRef: {name: {{ $name }}-limits}
              ports:
                - {name: sql, containerPort: 7432}
                - {name: peer, containerPort: 7433}
              livenessProbe:
                tcpSocket: {port: sql}
              volumeMounts:
                - {name: events, mountPath: /var/lib/ledger}
                - {name: keys, mountPath: /run/keys}
          volumes:
            - name: keys
              projected:
                sources:
                  - secret:
                      name: {{ $name }}-keys
                      items: [{key: admin, path: admin.key}]
                  - serviceAccountToken: {path: token}
      volumeClaimTemplates:
        - metadata: {name: events}
          spec:
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: {{ .Values.volume }}}}
---
{{ dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" (printf "%s-limits" $name)) "data" (dict "MEMORY" "512" "UPSTREAM" (printf "tcp://%s-queue:5672" .Release.Name)) | toJson }}
---
{{ dict "apiVersion" "v1" "kind" "Secret" "metadata" (dict "name" (printf "%s-keys" $name)) "data" (dict "admin" ("wide open" | b64enc) "reader" ("narrow" | b64enc)) | toPrettyJson }}
