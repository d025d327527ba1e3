podSecurityContext: {fsGroup: 1000}
securityContext: {allowPrivilegeEscalation: false, privileged: false, readOnlyRootFilesystem: true, runAsNonRoot: true, runAsGroup: 1000, runAsUser: 1000}
ingress: {enabled: true, annotations: {}, hosts: [{host: mq.example.com, paths: [/]}]}
authentication: {user: admin, password: hush-password, erlangCookie: null}
storage: {persistentVolumeClaimName: mq-data}
