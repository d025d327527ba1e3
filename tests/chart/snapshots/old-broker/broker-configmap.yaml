apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-broker
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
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
    definitions.local.path = /var/lib/rabbitmq/definitions
  20-cluster.conf: |
    cluster_name = release-name-rabbitmq-workers
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.target_cluster_size_hint = 1
    # Add replicas to existing queues when more brokers join.
    quorum_queue.continuous_membership_reconciliation.enabled = true
    quorum_queue.continuous_membership_reconciliation.target_group_size = 1
  30-memory.conf: |
    vm_memory_high_watermark.absolute = 644245094
    # Leave enough disk space to write out everything in memory.
    disk_free_limit.absolute = 644245094
  enabled_plugins: |
    [rabbitmq_management, rabbitmq_peer_discovery_k8s, rabbitmq_prometheus].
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
    # The broker's entrypoint. On every start it writes:
    # - the Erlang cookie, because mounted files are group-readable and Erlang rejects that;
    # - the user definitions, because passwords in existing Secrets are unknown at render time.
    # It then imports changed definitions while the broker runs. A failed import is logged and reported
    # by `helm test`, but doesn't stop the broker.
    set -euo pipefail
    shopt -s nullglob
    umask 077

    secrets=/run/secrets/rabbitmq
    definitions=$HOME/definitions
    renewed=$HOME/renewed
    # Exists until the broker accepts connections, so the next start can detect a failed one.
    starting=$HOME/starting
    faults=()

    report() { # error
      faults+=("$1")
      echo "start.sh: $1"
    }

    # Prints a JSON string. Secret values may contain quotes, backslashes and line breaks.
    json_string() { # text
      local text=$1
      text=${text//\\/"\\\\"}
      text=${text//\"/"\\\""}
      text=${text//$'\n'/"\\n"}
      text=${text//$'\r'/"\\r"}
      text=${text//$'\t'/"\\t"}
      printf '"%s"' "$text"
    }

    # Prints a user's definitions with the credentials filled in. If the Secret has no username, the one
    # from the values is used.
    user_definitions() { # template credentials-folder
      local name=$2/username text password line
      [[ -f $name ]] || name=${1%.json}.name
      IFS= read -r -d '' text <"$name" || true
      name=$(json_string "$text")
      IFS= read -r -d '' text <"$2/password" || true
      password=$(json_string "$text")
      # Replace once per line, in case a username looks like a placeholder.
      while IFS= read -r line; do
        case $line in
          *'"@username@"'*) line=${line/'"@username@"'/"$name"} ;;
          *'"@password@"'*) line=${line/'"@password@"'/"$password"} ;;
        esac
        printf '%s\n' "$line"
      done <"$1"
    }

    # The broker imports files in name order, and later ones win:
    # 00      broker.definitions, so that it cannot override the chart's users
    # 10, 20  users, then the administrator, who keeps full access if a username is shared
    # 30      the topology, which needs the virtual hosts from the user files
    # 31      custom policies, separate because an invalid one aborts the import of its file
    write_definitions() { # folder
      local file user order
      faults=()
      mkdir -p "$1"
      if [[ -f $secrets/definitions.json ]]; then
        cp "$secrets/definitions.json" "$1/00-definitions.json"
      elif [[ -n ${DEFINITIONS_FROM:-} ]]; then
        report "skipped broker.definitions: the Secret $DEFINITIONS_FROM or its key is missing"
      fi
      for file in "$secrets"/user-*.json; do
        user=${file##*/user-}
        user=${user%.json}
        order=10
        [[ $user == administrator ]] && order=20
        if [[ ! -f ${file%.json}.name ]]; then
          cp "$file" "$1/$order-$user.json"
        elif [[ -f $secrets/users/$user/password ]]; then
          user_definitions "$file" "$secrets/users/$user" >"$1/$order-$user.json"
        else
          report "skipped user $user: its existingSecret or the password key is missing"
        fi
      done
      cp "$secrets/topology.json" "$1/30-topology.json"
      cp "$secrets/policies.json" "$1/31-policies.json"
      write_faults "$1"
    }

    # `helm test` reads these errors from the management API.
    write_faults() { # folder
      local fault list=
      for fault in "${faults[@]}"; do
        list+=${list:+, }$(json_string "$fault")
      done
      printf '{"global_parameters": [{"name": "chart_faults", "value": [%s]}]}\n' "$list" >"$1/40-faults.json"
    }

    state() {
      sha256sum "$secrets"/users/*/* "$secrets"/*.json "$secrets"/*.name
    }

    # The broker opens its AMQP ports after importing the definitions. Polling with rabbitmqctl would
    # cost seconds of CPU during startup.
    serves() {
      local port
      for port in ${AMQP_PORTS:-5672 5671}; do
        (: <"/dev/tcp/localhost/$port") 2>/dev/null && return
      done
    }

    # Runs the background tasks once the broker accepts connections.
    after_startup() { # imported-checksums
      until serves; do
        kill -0 $$ 2>/dev/null || return 0
        sleep 1
      done
      rm -f "$starting"
      if [[ ${POD_NAME:-} == *-0 && -n ${SPREAD_LEADERS_OVER:-} ]]; then
        spread_leaders "$SPREAD_LEADERS_OVER" &
      fi
      follow "$1"
    }

    # Kubernetes updates mounted Secrets within about a minute. Imports are idempotent, so every broker
    # runs its own.
    follow() { # imported-checksums
      local known=$1 present
      while kill -0 $$ 2>/dev/null; do
        if present=$(state) && [[ $present != "$known" ]] && import_changes; then
          known=$present
          echo "start.sh: reloaded users and topology"
        fi
        sleep "${FOLLOW_SECONDS:-10}"
      done
    }

    # Imports only changed files, because each rabbitmqctl call costs seconds of CPU. Fails if the
    # broker is unreachable or times out, so that the caller retries. Rejected files are not retried.
    import_changes() {
      local file
      rm -rf "$renewed"
      write_definitions "$renewed"
      for file in "$renewed"/{00,10,20,30,31}-*.json; do
        import_one "$file" || return
      done
      write_faults "$renewed"
      import_one "$renewed/40-faults.json" || return
      rm -rf "$renewed"
    }

    import_one() { # definitions
      local answer last=$definitions/${1##*/}
      [[ -f $last && $(<"$1") == "$(<"$last")" ]] && return
      if answer=$(rabbitmqctl --quiet import_definitions "$1" 2>&1); then
        cp -f "$1" "$definitions/" # the last copy is read-only, like the Secret that it came from
      elif [[ $? == 75 || $answer == *"unable to perform an operation on node"* ]]; then
        return 1 # 75 is EX_TEMPFAIL; an unreachable node has no exit code of its own
      else
        report "the broker rejected ${1##*/??-}: ${answer//$'\n'/ }"
      fi
    }

    # A stopping broker hands over its queue leaders and doesn't get them back. A rollout restarts
    # broker 0 last, so that one rebalances them.
    spread_leaders() { # broker-count
      rabbitmqctl --quiet await_online_nodes "$1" --timeout 600 &&
        echo "start.sh: rebalancing queue leaders" &&
        rabbitmq-queues --quiet --formatter json rebalance quorum
    }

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

    check_node_name "$HOME/mnesia"
    rm -rf "$HOME/.erlang.cookie" "$definitions"
    install -m 400 "$secrets/erlang-cookie" "$HOME/.erlang.cookie"

    imported=$(state)
    write_definitions "$definitions"
    if [[ -e $starting ]]; then
      # An invalid definition may have stopped the last start. Boot with only the administrator, and
      # import the rest once the broker is up.
      echo "start.sh: the last start failed; importing definitions after startup this time"
      rm -f "$definitions"/{00,10,30,31}-*.json
      imported=
    fi
    touch "$starting"

    after_startup "$imported" &
    exec rabbitmq-server
