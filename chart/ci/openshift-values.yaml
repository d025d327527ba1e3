# OpenShift assigns user and group IDs per namespace, so unset ours.
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
  podSecurityContext:
    runAsUser: null
    runAsGroup: null
    fsGroup: null
    fsGroupChangePolicy: null
workerDefaults:
  podSecurityContext:
    runAsUser: null
    runAsGroup: null
