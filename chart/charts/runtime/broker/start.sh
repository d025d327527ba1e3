#!/bin/bash
# The broker's entrypoint. It does only what must happen before RabbitMQ starts. Users and queues
# come from the reconciler.
set -euo pipefail
shopt -s nullglob
umask 077

cookie=/run/secrets/rabbitmq/erlang-cookie
settings=$(dirname "$0")
source "$settings/join.sh"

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

# containerd 2 allows 1,024 open files, and each connection takes one. The hard limit may be a
# billion, and Erlang sizes its tables by the limit, so stop at RabbitMQ's own maximum of ports.
raise_open_files_limit() {
  local wanted=65536 hard
  hard=$(ulimit -Hn)
  if (($(ulimit -Sn) < wanted)); then
    ulimit -Sn $((hard < wanted ? hard : wanted))
  fi
}

sha256() {
  sha256sum | cut -d ' ' -f 1
}

# RabbitMQ imports the definitions at every boot, which would reset the default queue type of an
# existing virtual host. So only the broker that founds the cluster lists "/".
initial_vhosts() {
  if [[ $SEED_NODE == "$RABBITMQ_NODENAME" ]] && ! has_data; then
    echo '{"name": "/"}'
  fi
}

# Prints the reconciler's user. admin/common/settings.py derives the same password from the cookie.
# The password is given as a hash, so that no password rule can reject it:
# https://www.rabbitmq.com/docs/passwords#computing-password-hash
reconciler_definitions() {
  local password digest hash
  password=$({ printf chart-reconciler: && cat "$cookie"; } | sha256)
  digest=$(printf 'salt%s' "$password" | sha256 | sed 's/../\\x&/g')
  hash=$(printf 'salt%b' "$digest" | base64)
  cat <<END
{
  "vhosts": [$(initial_vhosts)],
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
# Process 1 ignores SIGTERM unless it has a handler, and choose_seed_node may wait for long.
trap 'exit 0' TERM
choose_seed_node
reconciler_definitions >"$HOME/reconciler.json"
raise_open_files_limit
exec rabbitmq-server
