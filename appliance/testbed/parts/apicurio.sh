#!/usr/bin/env bash
# Apicurio Registry, a schema registry with the API of Confluent's. It keeps its schemas in memory.
NAME=apicurio
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 29100
V=${APICURIO_VERSION:-2.6.13.Final}
HOME_DIR=$PARTS_CACHE/apicurio-$V

part_install() { part_jdk; _locked apicurio unpack; }
unpack() {
  [ ! -e "$HOME_DIR/.ok" ] || return 0
  say "maven: apicurio-registry-app $V"
  rm -rf "$HOME_DIR"; mkdir -p "$HOME_DIR"
  maven dependency:copy -Dartifact="io.apicurio:apicurio-registry-app:$V:tar.gz:all" -DoutputDirectory="$HOME_DIR" </dev/null >"$HOME_DIR/mvn.log" 2>&1 ||
    { tail -20 "$HOME_DIR/mvn.log" >&2; die "maven failed"; }
  tar -xzf "$HOME_DIR"/*.tar.gz -C "$HOME_DIR" && rm "$HOME_DIR"/*.tar.gz
  touch "$HOME_DIR/.ok"
}
URL=http://127.0.0.1:$PORT/apis/ccompat/v7
part_start() {
  need_ports "$PORT"
  part_spawn registry - java -Xmx"${APICURIO_HEAP:-192m}" $BRIEF_JVM \
    -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port="$PORT" -jar "$HOME_DIR/apicurio-registry-app-$V-runner.jar"
  part_wait registry 120 curl -fsS "$URL/subjects"
}
part_env() {
  ex APICURIO_ADDR "127.0.0.1:$PORT"
  ex APICURIO_URL "$URL"
}
part_main "$@"
