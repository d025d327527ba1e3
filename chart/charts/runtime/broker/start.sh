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

# Connects to itself with the TLS settings that brokers use between them, and prints any TLS alerts.
inter_node_tls_alerts() { # host
  ERL_CRASH_DUMP_SECONDS=0 timeout 60 erl +S 1:1 +Q 1024 -noinput -kernel logger_level none -eval '
    [File, Host] = init:get_plain_arguments(),
    {ok, [{server, Server}, {client, Client}]} = file:script(File),
    {ok, _} = application:ensure_all_started(ssl),
    {ok, Listener} = ssl:listen(0, [{ip, loopback} | Server]),
    {ok, {Address, Port}} = ssl:sockname(Listener),
    Main = self(),
    spawn(fun() -> {ok, Socket} = ssl:transport_accept(Listener), Main ! {accepted, ssl:handshake(Socket)} end),
    Connected = ssl:connect(Address, Port, [{server_name_indication, Host} | Client]),
    Accepted = receive {accepted, Result} -> Result after 10000 -> timeout end,
    [io:format("  ~s~n", [re:replace(Text, "\\s+", " ", [global])]) || {error, {tls_alert, {_, Text}}} <- [Connected, Accepted]],
    halt().' -extra "$settings/inter_node_tls.config" "$1" 2>/dev/null | grep '^  TLS '
}

# With a certificate that its peers would reject, even a single new broker never finishes booting.
check_certificate() {
  local host=${RABBITMQ_NODENAME#*@} alerts
  [[ -f $settings/inter_node_tls.config ]] || return 0
  alerts=$(inter_node_tls_alerts "$host") || return 0
  if [[ $alerts == *"Certificate Expired"* ]]; then
    cat >&2 <<END
start.sh: the certificate or its CA has expired, or isn't valid yet:
$alerts
Renew the certificate: docs/guides/chart/broker.md#choose-and-renew-the-certificates
END
  else
    cat >&2 <<END
start.sh: the certificate doesn't work for TLS between brokers, which even a single broker uses:
$alerts
Use a certificate that covers *.${host#*.},
allows both server and client authentication, and is signed by the CA in its Secret.
If you can't get one, set broker.tls.interNode to false, and broker.tls.serverName to a name in your
certificate. The traffic between brokers is then unencrypted. With several brokers, stop them all
before that upgrade: docs/operations/runbooks.md#stop-all-brokers
For details, see docs/guides/chart/broker.md#use-your-own-certificate
END
  fi
  # A single broker with data still serves its clients, although rabbitmqctl can't reach it.
  has_data && (($(cluster_size) == 1)) || exit 1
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
check_certificate
choose_seed_node
reconciler_definitions >"$HOME/reconciler.json"
raise_open_files_limit
exec rabbitmq-server
