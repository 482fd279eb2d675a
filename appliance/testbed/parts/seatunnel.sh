#!/usr/bin/env bash
# Apache SeaTunnel (its own engine, Zeta) from the published jars of a release: a home to compare with.
#   seatunnel.sh [start]   makes the home and prints its exports; starts nothing
#   seatunnel.sh node      the same, and starts a hybrid node in it; stop ends the node
#   $SEATUNNEL_PEER_HOME/bin/seatunnel.sh [-m local] -c JOB, and bin/seatunnel-cluster.sh (in the foreground)
# SEATUNNEL_HOME is not exported, because Seikan reads it too.
# SEATUNNEL_PORT serves members, clients and REST V1; local mode takes one of the next four ports if it is taken.
# A cluster: one SEATUNNEL_DATA and SEATUNNEL_PORT a node, the same SEATUNNEL_MEMBERS (ports) and SEATUNNEL_CHECKPOINTS for all.
# SEATUNNEL_HEAP (2g, as shipped) is a node's heap, SEATUNNEL_CLIENT_HEAP (512m, as shipped) that of the client and of local mode.
#
# The scripts and configuration files are ours, with the values that SeaTunnel ships, except for the network:
# by default Hazelcast listens on all interfaces, probes 30 ports, and phones home after asking the clouds' metadata services.
NAME=seatunnel
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 25801
V=2.3.8   # the newest release whose starter and connectors could all be had
H=$DATA/home

part_install() {
  local a
  part_jars "seatunnel-$V" <<X
<dependencies>
$(for a in seatunnel-{starter,transforms-v2} connector-{fake,console,file-local,jdbc,cdc-mysql,kafka}; do shaded_jar org.apache.seatunnel "$a" $V; done)
$(shaded_jar org.apache.seatunnel seatunnel-hadoop3-3.1.4-uber $V optional)
$(shaded_jar org.postgresql postgresql 42.7.4)
$(shaded_jar com.mysql mysql-connector-j 8.0.33)
</dependencies>
X
}
launcher() { # script jvm-options-file main-class
  cat >"$H/bin/$1" <<S
#!/usr/bin/env bash
export SEATUNNEL_HOME=\$(cd "\$(dirname "\$0")/.." && pwd) HZ_PHONE_HOME_ENABLED=false
unset ST_DOCKER_MEMBER_LIST
c=\$SEATUNNEL_HOME/config
exec "$PARTS_JDK/bin/java" "@\$c/$2" \${JvmOption:-} -Dhazelcast.phone.home.enabled=false -Djava.net.preferIPv4Stack=true \\
  --add-modules=java.se --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED --add-opens=java.base/{java.lang,java.net,java.nio,java.util,sun.nio.ch}=ALL-UNNAMED \\
  --add-opens={java.management/sun.management,jdk.management/com.sun.management.internal}=ALL-UNNAMED \\
  -Dseatunnel.config="\$c/seatunnel.yaml" -Dhazelcast.config="\$c/hazelcast.yaml" -Dhazelcast.client.config="\$c/hazelcast-client.yaml" \\
  -Dlog4j2.configurationFile="\$c/log4j2.properties" -cp "\$SEATUNNEL_HOME/lib/*:\$SEATUNNEL_HOME/starter/seatunnel-starter.jar" \\
  org.apache.seatunnel.core.starter.seatunnel.$3 "\$@"
S
  chmod 755 "$H/bin/$1"
}
make_home() {
  local p members=
  for p in ${SEATUNNEL_MEMBERS:-$PORT}; do members+="${members:+, }\"127.0.0.1:$p\""; done
  mkdir -p "$H"/{bin,config,connectors,lib,plugins,starter,logs}
  ln -sf "$JARS/seatunnel-starter-$V.jar" "$H/starter/seatunnel-starter.jar"
  ln -sf "$JARS"/connector-*.jar "$H/connectors/"
  ln -sf "$JARS"/{seatunnel-transforms,seatunnel-hadoop3,postgresql,mysql}-*.jar "$H/lib/"
  printf 'seatunnel.%s\n' source.FakeSource=connector-fake sink.Console=connector-console source.MySQL-CDC=connector-cdc-mysql \
    {source,sink}.{LocalFile=connector-file-local,Jdbc=connector-jdbc,Kafka=connector-kafka} >"$H/connectors/plugin-mapping.properties"
  launcher seatunnel.sh jvm_client_options SeaTunnelClient
  launcher seatunnel-cluster.sh jvm_options SeaTunnelServer
  printf '%s\n' -Xm{s,x}"${SEATUNNEL_HEAP:-2g}" -XX:MaxMetaspaceSize=2g -XX:+UseG1GC >"$H/config/jvm_options"
  printf '%s\n' -Xms256m -Xmx"${SEATUNNEL_CLIENT_HEAP:-512m}" >"$H/config/jvm_client_options"
  cat >"$H/config/hazelcast.yaml" <<Y
hazelcast:
  cluster-name: seatunnel
  network:
    rest-api:
      enabled: true
      endpoint-groups: {CLUSTER_WRITE: {enabled: true}, DATA: {enabled: true}}
    interfaces: {enabled: true, interfaces: [127.0.0.1]}
    join:
      auto-detection: {enabled: false}
      multicast: {enabled: false}
      tcp-ip: {enabled: true, member-list: [$members]}
    port: {auto-increment: false, port-count: 5, port: $PORT}
  properties:
    hazelcast.phone.home.enabled: false
    hazelcast.socket.bind.any: false
    hazelcast.tcp.join.port.try.count: 1
    hazelcast.invocation.max.retry.count: 20
    hazelcast.logging.type: log4j2
    hazelcast.operation.generic.thread.count: 50
    hazelcast.heartbeat.failuredetector.type: phi-accrual
    hazelcast.heartbeat.interval.seconds: 2
    hazelcast.max.no.heartbeat.seconds: 180
    hazelcast.heartbeat.phiaccrual.failuredetector.threshold: 10
    hazelcast.heartbeat.phiaccrual.failuredetector.sample.size: 200
    hazelcast.heartbeat.phiaccrual.failuredetector.min.std.dev.millis: 100
Y
  cat >"$H/config/hazelcast-client.yaml" <<Y
hazelcast-client:
  cluster-name: seatunnel
  properties: {hazelcast.logging.type: log4j2}
  connection-strategy: {connection-retry: {cluster-connect-timeout-millis: 3000}}
  network:
    auto-detection: {enabled: false}
    cluster-members: [$members]
Y
  cat >"$H/config/seatunnel.yaml" <<Y
seatunnel:
  engine:
    backup-count: 1
    classloader-cache-mode: true   # the default from 2.3.9 on; without it, every job starts with cold code
    queue-type: ${SEATUNNEL_QUEUE:-blockingqueue}
    slot-service: {dynamic-slot: true}
    checkpoint:
      interval: 10000
      timeout: 60000
      storage:
        type: hdfs
        max-retained: 3
        plugin-config: {namespace: "${SEATUNNEL_CHECKPOINTS:-$DATA/checkpoints}/", storage.type: hdfs, fs.defaultFS: "file:///"}
Y
  cat >"$H/config/log4j2.properties" <<'L'
rootLogger.level = INFO
rootLogger.appenderRef.out.ref = out
appender.out.name = out
appender.out.type = Console
appender.out.layout.type = PatternLayout
appender.out.layout.pattern = %d %p %c{1} - %m%n
L
}
REST=http://127.0.0.1:$PORT/hazelcast/rest/maps
has_worker() { curl -fsS -m 5 --noproxy '*' "$REST/overview" | grep -q '"work[a-z]*":"[1-9]'; }
part_start() {
  need_ports "$PORT"
  make_home
  part_spawn node - "$H/bin/seatunnel-cluster.sh"
  part_wait node 180 has_worker
}
home_env() { ex SEATUNNEL_PEER_HOME "$H"; ex SEATUNNEL_PEER_VERSION $V; ex SEATUNNEL_PEER_JAVA "$PARTS_JDK/bin/java"; }
part_env() { home_env; ex SEATUNNEL_PEER_REST "$REST"; }
case ${1:-start} in
start) part_install >&2; part_running || make_home; home_env ;;
node) part_main start ;;
*) part_main "$@" ;;
esac
