# Settings that rabbitmq.conf can't hold. RabbitMQ and its CLI tools source this file.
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
distribution="-proto_dist ${family}_tcp"
if [ -f $settings/inter_node_tls.config ]; then
  distribution="-proto_dist ${family}_tls -ssl_dist_optfile $settings/inter_node_tls.config"
fi
# For each CLI tool, Erlang would start a spinning scheduler per core, and take CPU from the broker.
one_scheduler="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
RABBITMQ_CTL_ERL_ARGS="$distribution $one_scheduler $RABBITMQ_CTL_ERL_ARGS"
# By default, all brokers on a node would pin their schedulers to the same cores.
RABBITMQ_SCHEDULER_BIND_TYPE=${RABBITMQ_SCHEDULER_BIND_TYPE:-u}
# If a full queue refuses a message from a delay queue, RabbitMQ tries again after this many
# milliseconds. The default is three minutes, and rabbitmq.conf has no such setting.
delays="-rabbit dead_letter_worker_publisher_confirm_timeout 5000"
RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="$distribution $streams $delays $RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"
