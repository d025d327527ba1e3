# Decides which cluster a broker joins. start.sh sources this file.
#
# Only a broker without data asks its seed node, and it founds a new cluster if it is its own seed.
# So a broker that lost its volume must not guess the seed. Until it has data, it registers the name
# "empty" in its epmd, and it reads each peer's epmd to see which peers have data:
# https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html#epmd-protocol

epmd_port=${ERL_EPMD_PORT:-4369}
own_ordinal=${POD_NAME##*-}
data=${RABBITMQ_MNESIA_DIR:-${RABBITMQ_MNESIA_BASE:-$HOME/mnesia}/$RABBITMQ_NODENAME}

# Kubernetes updates this file when broker.replicas changes, without a restart.
cluster_size() {
  cat "$settings/replicas"
}

node_name() { # ordinal
  echo "${RABBITMQ_NODENAME/"$POD_NAME"/"${POD_NAME%-*}-$1"}"
}

# A broker creates a folder for each virtual host after it has joined, and before it takes messages.
has_data() {
  local vhosts=("$data"/msg_stores/vhosts/*/)
  ((${#vhosts[@]} > 0))
}

# Registers the name "empty" in epmd. It stays registered until file descriptor 3 is closed.
announce_empty() {
  epmd -daemon
  until { exec 3<>"/dev/tcp/127.0.0.1/$epmd_port"; } 2>/dev/null; do
    sleep 0.1
  done
  # ALIVE2_REQ: length, x, port, a hidden node on TCP, versions, the name, no extra.
  printf '\x00\x12x\x00\x01H\x00\x00\x06\x00\x05\x00\x05empty\x00\x00' >&3
}

# Prints "empty", "running" or "silent".
peer_state() { # node
  local names
  # NAMES_REQ. The answer begins with four bytes that aren't text. Any failure means "silent".
  names=$(timeout 3 bash -c 'exec <>"/dev/tcp/$0/$1" && printf "\0\1n" >&0 && tail -c +5' \
    "${1#*@}" "$epmd_port" 2>/dev/null) || true
  case $names in
    *"name empty at"*) echo empty ;;
    *"name ${1%@*} at"*) echo running ;;
    *) echo silent ;;
  esac
}

# Runs rabbitmqctl against a peer.
ask() { # node, command
  rabbitmqctl --timeout 10 --node "$@" 2>/dev/null
}

# Prints the members of a peer's cluster, one on each line. Fails until the peer has started.
members_of() { # node
  ask "$1" await_startup >/dev/null && ask "$1" cluster_status --formatter json |
    grep -o '"disk_nodes":[^]]*' | grep -o '[^"]*@[^"]*'
}

# Succeeds if the peers with data can add this broker to their cluster. They may be a minority
# because the cluster is growing, which is fine, or because most volumes were lost. In that case
# they can't take a member back, and the empty brokers would form a cluster of their own.
peers_can_admit_us() { # ordinals of the peers with data
  local members count
  (($# > $(cluster_size) / 2)) && return 0
  members=$(members_of "$(node_name "$1")") || return 1
  grep -qxF "$RABBITMQ_NODENAME" <<<"$members" || return 0
  count=$(wc -l <<<"$members")
  # This broker was killed while it joined as the second member. It still has its metadata, and the
  # first member needs its vote.
  ((count == 2)) && [[ -d $data/coordination ]] && return 0
  (($# > count / 2))
}

# Succeeds once every stream has a writer. RabbitMQ elects the longest replica among the first
# majority that answers, and truncates the others to its length. So an empty replica must stay out
# of that election.
# Sets `started` to the ordinals of the peers that have finished booting.
streams_have_writers() { # ordinals of the peers with data
  local ordinal check='lists:all(
    fun(Q) -> (catch rabbit_process:is_process_alive(amqqueue:get_pid(Q))) == true end,
    rabbit_amqqueue:list_by_type(rabbit_stream_queue)).'
  started=()
  for ordinal; do
    ask "$(node_name "$ordinal")" await_startup >/dev/null && started+=("$ordinal")
  done
  ((${#started[@]} > $(cluster_size) / 2)) || return 1
  # Wait at most two minutes: a stream with fewer replicas may need this broker for a majority.
  : "${election_deadline:=$((SECONDS + 120))}"
  ((SECONDS > election_deadline)) || [[ $(ask "$(node_name "${started[0]}")" eval "$check") == true ]]
}

# An empty broker boots as a cluster of one before it joins. If the real cluster's metadata leader
# contacts it meanwhile, their logs conflict, and the broker never starts. So first remove this
# broker from the metadata store, as joining would do anyway. Queues keep their members.
leave_metadata_store() { # ordinal of a peer in a majority with data
  local leave="case ra:remove_member({rabbitmq_metadata, node()}, {rabbitmq_metadata, '$RABBITMQ_NODENAME'})
    of {ok, _, _} -> true; {error, Why} -> lists:member(Why, [not_member, noproc]); _ -> false end."
  [[ $(ask "$(node_name "$1")" eval "$leave") == true ]] || return 1
  # Delete the metadata of an interrupted join, which would make this broker a member again.
  rm -rf "$data/coordination"
}

# Sets SEED_NODE once it is safe to start without data.
await_peers() {
  local size ordinal running started silent waiting_for logged=
  while true; do
    size=$(cluster_size) running=() silent=()
    for ((ordinal = 0; ordinal < size; ordinal++)); do
      ((ordinal == own_ordinal)) && continue
      case $(peer_state "$(node_name "$ordinal")") in
        running) running+=("$ordinal") ;;
        silent) silent+=("${POD_NAME%-*}-$ordinal") ;;
      esac
    done
    if ((own_ordinal >= size)); then
      waiting_for="broker.replicas, which is $size, to include it"
    # A silent peer may have the only other copy of a message. If we voted without it, the rest
    # could elect a leader that lacks that message. A majority with data has every message.
    elif ((${#silent[@]} > 0 && ${#running[@]} <= size / 2)); then
      waiting_for="${silent[*]}, which may have the cluster's data. See why with: kubectl get pods"
    elif ((${#running[@]} > 0)) && ! peers_can_admit_us "${running[@]}"; then
      waiting_for="a majority to start. If most volumes are lost, see docs/operations/runbooks.md#lost-majority"
    elif ((${#running[@]} > size / 2)) && ! streams_have_writers "${running[@]}"; then
      waiting_for="its peers to start, and to choose a writer for each stream"
    # The runbooks create this file to hold a broker back. Look for it after the slow checks above.
    elif [[ -e $HOME/hold ]]; then
      waiting_for="you to remove $HOME/hold"
    elif ((${#running[@]} > size / 2)) && ! leave_metadata_store "${started[0]}"; then
      waiting_for="its peers to let it join again"
    elif ((${#running[@]} > 0)); then
      SEED_NODE=$(node_name "${running[0]}")
      echo "start.sh: this broker is empty, and joins $SEED_NODE"
      return
    elif ((own_ordinal == 0)); then
      SEED_NODE=$RABBITMQ_NODENAME
      echo "start.sh: all brokers are empty, so this one founds the cluster"
      return
    else
      waiting_for="${POD_NAME%-*}-0 to found the cluster"
    fi
    [[ $waiting_for == "$logged" ]] || echo "start.sh: this broker is empty, and waits for $waiting_for"
    logged=$waiting_for
    sleep 1
  done
}

# admin/guard/shrink.py leaves the files named "removed", once the cluster has forgotten this broker.
clear_data_if_removed() {
  [[ -e $data/removed ]] || return 0
  find "$data" -mindepth 1 -not -path "$data/removed" -delete
  rm "$data/removed"
}

# A restart of the container must not undo a scale-down.
stay_out_if_removed() {
  [[ -e $HOME/removed ]] || return 0
  echo "start.sh: this broker was removed from the cluster, for a lower broker.replicas." \
    "Run that upgrade again, or let it rejoin with: kubectl delete pod $POD_NAME"
  while true; do sleep 1; done
}

choose_seed_node() {
  export SEED_NODE=$RABBITMQ_NODENAME
  clear_data_if_removed
  stay_out_if_removed
  ((own_ordinal > 0 || $(cluster_size) > 1)) || return 0
  if has_data; then
    # RabbitMQ uses the seed only if its metadata is gone. Name a peer, so that this broker doesn't
    # found a new cluster then.
    SEED_NODE=$(node_name $((own_ordinal == 0 ? 1 : 0)))
    return
  fi
  announce_empty
  await_peers
  if [[ $SEED_NODE != "$RABBITMQ_NODENAME" ]]; then
    # Stay "empty" while joining, so that no peer takes this broker as its seed.
    (until has_data; do sleep 1; done) &
  fi
  exec 3>&-
}
