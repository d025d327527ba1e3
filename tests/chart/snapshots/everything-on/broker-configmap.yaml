apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-broker
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
    team: orders
data:
  10-chart.conf: |
    log.console = true
    log.file = false
    listeners.tcp.default = 5672
    management.tcp.ip = $(ANY_ADDRESS)
    management.tcp.port = 15672
    prometheus.tcp.ip = $(ANY_ADDRESS)
    prometheus.tcp.port = 15692
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = AMQPLAIN
    anonymous_login_user = none
    definitions.import_backend = local_filesystem
    definitions.local.path = /var/lib/rabbitmq/reconciler.json
  20-cluster.conf: |
    cluster_name = orders
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.target_cluster_size_hint = 5
    # Add replicas to existing queues when more brokers join.
    quorum_queue.continuous_membership_reconciliation.enabled = true
    quorum_queue.continuous_membership_reconciliation.target_group_size = 3
  30-memory.conf: |
    vm_memory_high_watermark.absolute = 1258291200
    # Leave enough disk space to write out everything in memory.
    disk_free_limit.absolute = 1258291200
  90-user.conf: |
    log.console.level = warning
    heartbeat = 20
  advanced.config: |
    [{rabbit, [{tcp_listen_options, [{backlog, 4096}]}]}].
  enabled_plugins: |
    [rabbitmq_management, rabbitmq_peer_discovery_k8s, rabbitmq_prometheus, rabbitmq_shovel, rabbitmq_shovel_management, rabbitmq_mqtt].
  environment.sh: |
    # Settings that depend on the pod's IP addresses. RabbitMQ and its CLI tools source this file.
    # Erlang uses a single IP family between brokers: that of the pod's first address.
    settings=/etc/rabbitmq/conf.d
    family=inet
    streams=
    export ANY_ADDRESS=0.0.0.0
    case $POD_IPS in
      *:*) ANY_ADDRESS=:: ;;
    esac
    case ${POD_IPS%%,*} in
      *:*)
        family=inet6
        export ERL_INETRC=$settings/inetrc
        streams="-osiris replica_ip_address_family inet6"
        # Streams only inherit the inter-node TLS settings on IPv4.
        [ -f $settings/streams_tls.config ] && streams="$streams -config $settings/streams_tls"
        ;;
    esac
    between="-proto_dist ${family}_tcp"
    if [ -f $settings/inter_node_tls.config ]; then
      between="-proto_dist ${family}_tls -ssl_dist_optfile $settings/inter_node_tls.config"
    fi
    # Erlang would start a spinning scheduler per core of the node, and take CPU from the broker.
    frugal="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
    RABBITMQ_CTL_ERL_ARGS="$between $frugal $RABBITMQ_CTL_ERL_ARGS"
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="$between $streams $RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"
  inetrc: |
    {inet6, true}.
  start.sh: |
    #!/bin/bash
    # The broker's entrypoint. It does only what must happen before RabbitMQ starts. Users and queues
    # come from the reconciler.
    set -euo pipefail
    shopt -s nullglob
    umask 077

    cookie=/run/secrets/rabbitmq/erlang-cookie

    # RabbitMQ names its data directory after the node. Under a new name it would silently start empty.
    check_node_name() { # data-folder
      local folder node
      [[ -d $1/${RABBITMQ_NODENAME:-} ]] && return
      for folder in "$1"/*@*/; do
        node=$(basename "$folder")
        [[ $node == *-plugins-expand ]] && continue
        cat >&2 <<END
    start.sh: the volume holds the messages of the node $node, but this broker is
    $RABBITMQ_NODENAME and would start empty. To keep the messages, either:
    - install with the original release name, namespace, fullnameOverride and clusterDomain, or
    - for a single broker, set broker.env.RABBITMQ_NODENAME to $node,
      and broker.hostAliases to [{ip: 127.0.0.1, hostnames: [${node#*@}]}].
      If that hostname has no dot, also set broker.env.RABBITMQ_USE_LONGNAME to "false".
    To start empty, use another volume.
    END
        exit 1
      done
    }

    sha256() {
      sha256sum | cut -d ' ' -f 1
    }

    # Prints the reconciler's login. admin/settings.py derives the same password from the cookie. As a
    # hash it passes any password rules: https://www.rabbitmq.com/docs/passwords#computing-password-hash
    reconciler_definitions() {
      local password digest hash
      password=$({ printf chart-reconciler: && cat "$cookie"; } | sha256)
      digest=$(printf 'salt%s' "$password" | sha256 | sed 's/../\\x&/g')
      hash=$(printf 'salt%b' "$digest" | base64)
      cat <<END
    {
      "vhosts": [{"name": "/"}],
      "users": [{
        "name": "chart-reconciler",
        "password_hash": "$hash",
        "hashing_algorithm": "rabbit_password_hashing_sha256",
        "tags": ["administrator"]
      }]
    }
    END
    }

    check_node_name "$HOME/mnesia"
    # Mounted files are group-readable, which Erlang rejects.
    rm -f "$HOME/.erlang.cookie"
    install -m 400 "$cookie" "$HOME/.erlang.cookie"
    reconciler_definitions >"$HOME/reconciler.json"
    exec rabbitmq-server
