#!/usr/bin/env bash
# RabbitMQ 3.10 as user rabbitmq, and the Python client pika.
# RABBITMQ_PORT AMQP, +1 AMQP over TLS, +2 Erlang distribution, +3 epmd
# "rabbitmq.sh sync" flushes the definitions of queues to disk. Without it, a kill can lose the newest queue, even if the log has its name.
NAME=rabbitmq
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 25672
RU=${RABBITMQ_USER:-parts} RP=${RABBITMQ_PASSWORD:-parts-secret}
part_install() { part_apt rabbitmq-server python3-pika openssl; }
part_start() {
  local epmd=$((PORT + 3)) home=$DATA/r
  need_ports "$PORT" $((PORT + 1)) $((PORT + 2)) $epmd
  install -d -o rabbitmq -g rabbitmq "$home" "$home/db" "$home/log"
  [ -e "$home/cert.pem" ] || openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rabbitmq -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$home/key.pem" -out "$home/cert.pem" 2>/dev/null
  cat >"$home/rabbitmq.conf" <<C
listeners.tcp.1 = 127.0.0.1:$PORT
listeners.ssl.1 = 127.0.0.1:$((PORT + 1))
ssl_options.certfile = $home/cert.pem
ssl_options.keyfile = $home/key.pem
default_user = $RU
default_pass = $RP
vm_memory_high_watermark.absolute = 1GB
disk_free_limit.absolute = 50MB
C
  echo '[].' >"$home/enabled_plugins"
  chown rabbitmq:rabbitmq "$home"/*
  # Erlang would otherwise start its name server as a daemon that outlives the broker.
  ERL_EPMD_ADDRESS=127.0.0.1 part_spawn epmd rabbitmq "$(command -v epmd)" -port $epmd
  part_wait epmd 10 port_open $epmd
  part_spawn rabbit rabbitmq env HOME="$home" ERL_EPMD_PORT=$epmd ERL_EPMD_ADDRESS=127.0.0.1 RABBITMQ_NODENAME="parts@localhost" \
    RABBITMQ_DIST_PORT=$((PORT + 2)) RABBITMQ_MNESIA_BASE="$home/db" RABBITMQ_LOG_BASE="$home/log" RABBITMQ_CONFIG_FILE="$home/rabbitmq" \
    RABBITMQ_ENABLED_PLUGINS_FILE="$home/enabled_plugins" RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-kernel inet_dist_use_interface {127,0,0,1}" \
    /usr/lib/rabbitmq/bin/rabbitmq-server
  part_wait rabbit 120 port_open "$PORT"
  part_wait rabbit 30 port_open $((PORT + 1))
}
part_env() {
  ex RABBITMQ_ADDR "127.0.0.1:$PORT"; ex RABBITMQ_USER "$RU"; ex RABBITMQ_PASSWORD "$RP"; ex RABBITMQ_URL "amqp://$RU:$RP@127.0.0.1:$PORT/"
  ex RABBITMQ_TLS_ADDR "127.0.0.1:$((PORT + 1))"; ex RABBITMQ_CA "$DATA/r/cert.pem"
}
case ${1:-} in
sync) [ "$(ERL_EPMD_PORT=$((PORT + 3)) erl_call -sname parts@localhost -c "$(cat "$DATA/r/.erlang.cookie")" -a 'mnesia sync_log')" = ok ] || die "cannot sync" ;;
*) part_main "$@" ;;
esac
