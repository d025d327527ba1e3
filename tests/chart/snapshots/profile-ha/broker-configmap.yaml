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
    helm.sh/chart: rabbitmq-workers-0.1.0
data:
  10-chart.conf: |
    log.console = true
    log.file = false
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = AMQPLAIN
    anonymous_login_user = none
    definitions.import_backend = local_filesystem
    definitions.local.path = /var/lib/rabbitmq/definitions
  15-tls.conf: |
    listeners.tcp = none
    # Metrics, unlike management, are served in the clear until told not to.
    prometheus.tcp.listener = none
    listeners.ssl.default = 5671
    management.ssl.ip = $(ANY_ADDRESS)
    management.ssl.port = 15671
    prometheus.ssl.ip = $(ANY_ADDRESS)
    prometheus.ssl.port = 15691
    ssl_options.certfile = /run/secrets/rabbitmq-tls/tls.crt
    ssl_options.keyfile = /run/secrets/rabbitmq-tls/tls.key
    ssl_options.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    ssl_options.versions.1 = tlsv1.3
    ssl_options.versions.2 = tlsv1.2
    management.ssl.certfile = /run/secrets/rabbitmq-tls/tls.crt
    management.ssl.keyfile = /run/secrets/rabbitmq-tls/tls.key
    management.ssl.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    management.ssl.versions.1 = tlsv1.3
    management.ssl.versions.2 = tlsv1.2
    prometheus.ssl.certfile = /run/secrets/rabbitmq-tls/tls.crt
    prometheus.ssl.keyfile = /run/secrets/rabbitmq-tls/tls.key
    prometheus.ssl.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    prometheus.ssl.versions.1 = tlsv1.3
    prometheus.ssl.versions.2 = tlsv1.2
    ssl_options.verify = verify_none
    ssl_options.fail_if_no_peer_cert = false
  20-cluster.conf: |
    cluster_name = release-name-rabbitmq-workers
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.target_cluster_size_hint = 3
    # A queue that was made on one broker grows onto those that join later.
    quorum_queue.continuous_membership_reconciliation.enabled = true
    quorum_queue.continuous_membership_reconciliation.target_group_size = 3
  30-memory.conf: |
    vm_memory_high_watermark.absolute = 1288490188
    # What is in memory must fit on the disk.
    disk_free_limit.absolute = 1288490188
  enabled_plugins: |
    [rabbitmq_management, rabbitmq_peer_discovery_k8s, rabbitmq_prometheus].
  environment.sh: |
    # RabbitMQ reads this when it starts, and before every command of its tools: what depends on the pod's
    # addresses. Brokers reach each other by the family of the first, over which alone Erlang then talks.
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
        # Streams follow the encryption of IPv4 by themselves.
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
  inter_node_tls.config: |
    [
      {server, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['tlsv1.3', 'tlsv1.2']},
        {fail_if_no_peer_cert, true},
        {verify, verify_peer}
      ]}
      ,{client, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['tlsv1.3', 'tlsv1.2']},
        % For names such as *.broker-nodes, which Erlang matches by the rules of HTTPS alone.
        {customize_hostname_check, [{match_fun, public_key:pkix_verify_hostname_match_fun(https)}]},
        {verify, verify_peer}
      ]}
    ].
  start.sh: |
    #!/bin/bash
    # The first process of the broker's container. Two things have to be made anew at every start of it:
    # - the Erlang cookie: Kubernetes makes a volume's files readable to the group each time it mounts
    #   them, and the broker refuses a cookie that others than its owner can read.
    # - the users: the chart cannot read a Secret that it did not write, so their definitions are made
    #   here, from its files.
    # What the broker declares is imported again when it changes, while the broker runs. What cannot be
    # imported is told here and to `helm test`, and keeps no broker from running.
    set -euo pipefail
    shopt -s nullglob
    umask 077

    secrets=/run/secrets/rabbitmq
    definitions=$HOME/definitions
    renewed=$HOME/renewed
    # There from the start of a broker until it serves.
    starting=$HOME/starting
    faults=()

    tell() { # fault
      faults+=("$1")
      echo "start.sh: $1"
    }

    # Prints a text as a JSON string. A Secret's value may hold quotes, backslashes and line breaks.
    json_string() { # text
      local text=$1
      text=${text//\\/"\\\\"}
      text=${text//\"/"\\\""}
      text=${text//$'\n'/"\\n"}
      text=${text//$'\r'/"\\r"}
      text=${text//$'\t'/"\\t"}
      printf '"%s"' "$text"
    }

    # Prints a user's definitions with name and password in place. A Secret without a name leaves that of
    # the values.
    user_definitions() { # definitions folder-with-the-login
      local name=$2/username text password line
      [[ -f $name ]] || name=${1%.json}.name
      IFS= read -r -d '' text <"$name" || true
      name=$(json_string "$text")
      IFS= read -r -d '' text <"$2/password" || true
      password=$(json_string "$text")
      # A line holds one of the two at most, so a name that reads like a placeholder stays a name.
      while IFS= read -r line; do
        case $line in
          *'"@username@"'*) line=${line/'"@username@"'/"$name"} ;;
          *'"@password@"'*) line=${line/'"@password@"'/"$password"} ;;
        esac
        printf '%s\n' "$line"
      done <"$1"
    }

    # The broker imports the files in the order of their names. The administrator comes last of users: a
    # Secret that gives two of them one name means one user, who keeps every right. The topology needs the
    # virtual hosts that they bring. A file from elsewhere may have the same users and comes before them.
    # Of a file the broker imports nothing more once it refuses something: the values' policies, of which
    # only it can tell, are one of their own.
    write_definitions() { # folder
      local file user order
      faults=()
      mkdir -p "$1"
      if [[ -f $secrets/definitions.json ]]; then
        cp "$secrets/definitions.json" "$1/00-definitions.json"
      elif [[ -n ${DEFINITIONS_FROM:-} ]]; then
        tell "no definitions of broker.definitions: the Secret $DEFINITIONS_FROM or its key is missing"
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
          tell "no user $user: its existingSecret is missing, or has no key of its password"
        fi
      done
      cp "$secrets/topology.json" "$1/30-topology.json"
      cp "$secrets/policies.json" "$1/31-policies.json"
      write_faults "$1"
    }

    # `helm test` asks the management API for them.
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

    # The broker opens its AMQP ports last, after it has imported the definitions. Asking rabbitmqctl
    # instead would take seconds of CPU from the start.
    serves() {
      local port
      for port in ${AMQP_PORTS:-5672 5671}; do
        (: <"/dev/tcp/localhost/$port") 2>/dev/null && return
      done
    }

    # Does beside the broker what has to wait until it serves.
    accompany() { # what-was-imported-at-the-start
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

    # Kubernetes renews mounted files about a minute after their Secret. Every broker imports what it
    # sees: they are few, and to import the same again changes nothing.
    follow() { # what-was-imported-at-the-start
      local known=$1 present
      while kill -0 $$ 2>/dev/null; do
        if present=$(state) && [[ $present != "$known" ]] && import_anew; then
          known=$present
          echo "start.sh: imported users and topology anew"
        fi
        sleep "${FOLLOW_SECONDS:-10}"
      done
    }

    # Each rabbitmqctl takes seconds of the processor: only what differs from the last import is imported.
    # Fails where the broker is out of reach, or slower than rabbitmqctl waits: the rest is for the next
    # time. What it refuses it would refuse again.
    import_anew() {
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
        cp "$1" "$definitions/"
      elif [[ $? == 75 || $answer == *"unable to perform an operation on node"* ]]; then
        return 1 # 75 is EX_TEMPFAIL; a node out of reach has the exit code of one that refuses
      else
        tell "the broker refuses ${1##*/??-}: ${answer//$'\n'/ }"
      fi
    }

    # A broker that stops hands its queues to the others, and does not get them back by itself. The first
    # one is the last that a rollout restarts: once all run again it has the leaders spread over them.
    spread_leaders() { # how-many-brokers
      rabbitmqctl --quiet await_online_nodes "$1" --timeout 600 &&
        echo "start.sh: spreading the leaders of queues" &&
        rabbitmq-queues --quiet --formatter json rebalance quorum
    }

    # A broker keeps its messages in a folder called like its node. Under another name it would begin an
    # empty one beside them, and nobody would miss the messages at once.
    refuse_to_begin_beside() { # folder-of-the-data
      local folder node
      [[ -d $1/${RABBITMQ_NODENAME:-} ]] && return
      for folder in "$1"/*@*/; do
        node=$(basename "$folder")
        [[ $node == *-plugins-expand ]] && continue
        cat >&2 <<END
    start.sh: the volume has the messages of the node $node, and this broker is
    $RABBITMQ_NODENAME: it would begin empty beside them. To go on with them
    - install under the names that they were made with (release, namespace, fullnameOverride, clusterDomain),
    - or, with one broker, give it the old name: set broker.env.RABBITMQ_NODENAME to $node,
      and broker.hostAliases to [{ip: 127.0.0.1, hostnames: [${node#*@}]}];
      where that has no dot also broker.env.RABBITMQ_USE_LONGNAME to "false".
    To begin without them take another volume.
    END
        exit 1
      done
    }

    refuse_to_begin_beside "$HOME/mnesia"
    rm -rf "$HOME/.erlang.cookie" "$definitions"
    install -m 400 "$secrets/erlang-cookie" "$HOME/.erlang.cookie"

    imported=$(state)
    write_definitions "$definitions"
    if [[ -e $starting ]]; then
      # A broker does not start with a definition that it refuses. The next time it gets what it cannot do
      # without, and the rest when it serves.
      echo "start.sh: the last start came to nothing; this one imports most definitions afterwards"
      rm -f "$definitions"/{00,10,30,31}-*.json
      imported=
    fi
    touch "$starting"

    accompany "$imported" &
    exec rabbitmq-server
  streams_tls.config: |
    [{osiris, [
      {replication_transport, ssl}
      , {replication_server_ssl_options, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['tlsv1.3', 'tlsv1.2']},
        {fail_if_no_peer_cert, true},
        {verify, verify_peer}
      ]}
      , {replication_client_ssl_options, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['tlsv1.3', 'tlsv1.2']},
        {server_name_indication, disable},
        {verify, verify_peer}
      ]}
    ]}].
