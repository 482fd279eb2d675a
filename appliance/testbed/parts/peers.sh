#!/usr/bin/env bash
# The tools that `make bench` compares Seikan with, from Debian, PyPI and Maven Central. No server.
#   peers.sh [start]   install what is missing, and print the exports: paths, versions, and the switches that turn telemetry off
NAME=peers
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0
DEBEZIUM=3.7.1.Final APITAP=0.63.0

part_install() {
  part_apt pgcopydb pgloader mydumper mariadb-client time
  _locked peers libraries
}
libraries() {
  part_venv apitap "apitap==$APITAP"
  part_venv pymongoarrow pymongoarrow 'psycopg[binary]'
  # The package `sling` would download its program at the first run. This one contains it.
  part_venv peers sling-linux-amd64 'dlt[postgres,parquet,sql-database]' connectorx pymysql duckdb==1.5.5 duckdb-extension-httpfs==1.5.5 polars 'elasticsearch<9'
  local name all=
  for name in api embedded connector-postgres; do
    all+="<dependency><groupId>io.debezium</groupId><artifactId>debezium-$name</artifactId><version>$DEBEZIUM</version></dependency>"
  done
  part_jars "debezium-$DEBEZIUM" <<<"<dependencies>$all</dependencies>"
  cmp -s "$PARTS_DIR/peers/Drain.java" "$JARS/Drain.java" && return
  javac -proc:none -cp "$JARS/*" -d "$JARS" "$PARTS_DIR/peers/Drain.java" && cp "$PARTS_DIR/peers/Drain.java" "$JARS"
}
part_env() {
  local sling
  sling=$(find "$VENV" -type f -name 'sling-linux-*' -print -quit)
  chmod +x "$sling"
  ex PEERS_PYTHON "$VENV/bin/python"; ex PEERS_SLING "$sling"; ex PEERS_DEBEZIUM "$JARS:$JARS/*"
  ex PEERS_MONGO_PYTHON "$PARTS_CACHE/pymongoarrow/bin/python"; ex PEERS_APITAP_PYTHON "$PARTS_CACHE/apitap/bin/python"
  ex SLING_DISABLE_TELEMETRY true; ex RUNTIME__DLTHUB_TELEMETRY false
  ex PEERS_VERSIONS "$(dpkg-query -W -f='${Package} ${Version}, ' pgcopydb pgloader mydumper)$("$VENV/bin/python" -c '
from importlib.metadata import version
print(*(f"{p} {version(p)}" for p in "sling-linux-amd64 dlt connectorx polars duckdb".split()), sep=", ")'), Debezium $DEBEZIUM, apitap $APITAP"
}
case ${1:-start} in
install) part_install >&2 ;;
start) part_install >&2; part_env ;;
stop | wipe) ;;
*) die "usage: $0 [start|install]" ;;
esac
