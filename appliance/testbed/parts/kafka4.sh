#!/usr/bin/env bash
# Apache Kafka 4 with two brokers and a Kerberos KDC. Broker 1 is also the controller.
# KAFKA4_PORT and +1 plain listeners, +2 and +3 SASL over TLS, +4 controller, +5 KDC.
#
# On the plain listeners, everybody has all rights. On the others, the user client has all, and the user guest none.
# Both can log in with PLAIN and OAUTHBEARER (tokens without a signature), and client also with GSSAPI.
#
# "kafka4.sh kill-second" kills broker 2, and "kafka4.sh start-second" starts it again.
NAME=kafka4
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 29110
. "$PARTS_DIR/lib-kafka.sh"
. "$PARTS_DIR/lib-kdc.sh"
V=${KAFKA4_VERSION:-4.1.0}
CTRL=$((PORT + 4)) KDC=$((PORT + 5))

part_install() {
  _locked kafka certificates
  kdc_install
  part_jars "kafka-$V" <<X
<dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>$V</version></dependency>
<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
</dependencies>
X
}
configure() { # broker
  local plain=$((PORT + $1 - 1)) secure=$((PORT + $1 + 1)) jaas=org.apache.kafka.common.security roles=broker controller=''
  [ "$1" != 1 ] || roles=broker,controller controller=,CONTROLLER://127.0.0.1:$CTRL
  cat >"$DATA/$1.properties" <<P
process.roles=$roles
node.id=$1
controller.quorum.voters=1@127.0.0.1:$CTRL
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:$plain,SASL_SSL://127.0.0.1:$secure$controller
advertised.listeners=PLAINTEXT://127.0.0.1:$plain,SASL_SSL://localhost:$secure
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL
log.dirs=$DATA/logs$1
num.partitions=2
offsets.topic.replication.factor=1
offsets.topic.num.partitions=2
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=2
broker.heartbeat.interval.ms=500
initial.broker.registration.timeout.ms=180000
log.cleaner.dedupe.buffer.size=8388608
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:client
ssl.keystore.type=PEM
ssl.keystore.location=$CERTS/broker-both.pem
sasl.enabled.mechanisms=PLAIN,OAUTHBEARER,GSSAPI
sasl.kerberos.service.name=kafka
listener.name.sasl_ssl.plain.sasl.jaas.config=$jaas.plain.PlainLoginModule required user_client="$PASS" user_guest="$PASS";
listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=$jaas.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
listener.name.sasl_ssl.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="$DATA/server.keytab" principal="kafka/localhost@$REALM";
P
}
spawn() { # broker
  part_spawn "broker$1" - java -Xms256m -Xmx512m $BRIEF_JVM -Djava.security.krb5.conf="$KRB5_CONFIG" -cp "$JARS/*" kafka.Kafka "$DATA/$1.properties"
}
ready() { part_wait "broker$1" 180 grep -q 'Kafka Server started' "$LOG/broker$1.log"; }
format() {
  java $BRIEF_JVM -cp "$JARS/*" kafka.tools.StorageTool format -t cGFydHMta2Fma2EtMDAwNA -c "$DATA/1.properties" >"$LOG/format.log" 2>&1 ||
    { tail "$LOG/format.log" >&2; die "format failed"; }
  mkdir -p "$DATA/logs2"   # a broker that is no controller needs only this file, which saves starting another JVM
  sed '/^directory.id/d; s/^node.id=1/node.id=2/' "$DATA/logs1/meta.properties" >"$DATA/logs2/meta.properties"
}
part_start() {
  need_ports $(seq "$PORT" "$KDC")
  kdc_start "$KDC" client +requires_preauth kafka/localhost
  configure 1; configure 2
  [ -s "$DATA/logs1/meta.properties" ] || part_template "$V" format logs1 logs2
  spawn 1; spawn 2
  ready 1; ready 2
}
part_stop() { # a controlled shutdown only costs time
  local f
  for f in "$RUN"/*.pid; do kill_now "$f"; done
}
kill_now() { # pidfile
  if _alive "$1"; then kill -KILL "$(cut -d ' ' -f 1 "$1")"; fi
  stop_pidfile "$1"
}
part_env() {
  ex KAFKA4_ADDR "127.0.0.1:$PORT"; ex KAFKA4_SASL_TLS_ADDR "localhost:$((PORT + 2))"
  ex KAFKA4_PASSWORD "$PASS"; ex KAFKA4_CERTIFICATES "$CERTS"
  ex KAFKA4_PRINCIPAL "client@$REALM"; ex KAFKA4_KEYTAB "$DATA/user.keytab"; ex KAFKA4_KRB5 "$KRB5_CONFIG"
}
case ${1:-} in
kill-second) kill_now "$RUN/broker2.pid" ;;
start-second) part_install; need_ports $((PORT + 1)) $((PORT + 3)); spawn 2; ready 2 ;;
*) part_main "$@" ;;
esac
