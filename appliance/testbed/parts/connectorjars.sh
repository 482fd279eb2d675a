#!/usr/bin/env bash
# Homes with SeaTunnel's published connector jars, for Seikan to host. It starts nothing.
# A connector needs the starter of its own release, so there are two:
#   CONNECTORJARS_HOME       2.3.8: Paimon, Cassandra, Neo4j, MySQL-CDC
#   CONNECTORJARS_OLD_HOME   2.3.4: Pulsar
NAME=connectorjars
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0
V=2.3.8
OLD=2.3.4

release_jars() { # version connector...
  local version=$1 artifact
  shift
  for artifact in seatunnel-starter "${@/#/connector-}"; do
    shaded_jar org.apache.seatunnel "$artifact" "$version"
  done
}
part_install() {
  part_jars "$NAME" <<X
<dependencies>
$(release_jars $V paimon cassandra neo4j cdc-mysql)
$(shaded_jar org.apache.seatunnel seatunnel-hadoop3-3.1.4-uber $V optional)
$(shaded_jar com.mysql mysql-connector-j 8.0.33)
</dependencies>
X
  part_jars "$NAME-old" <<<"<dependencies>$(release_jars $OLD pulsar)</dependencies>"
}
make_home() { # home jars mapping...
  mkdir -p "$1"/{connectors,lib,starter}
  ln -sf "$2"/seatunnel-starter-*.jar "$1/starter/seatunnel-starter.jar"
  ln -sf "$2"/connector-*.jar "$1/connectors/"
  printf 'seatunnel.%s\n' "${@:3}" >"$1/connectors/plugin-mapping.properties"
}
case ${1:-start} in
start)
  part_install >&2
  make_home "$DATA/$V" "$PARTS_CACHE/$NAME" source.MySQL-CDC=connector-cdc-mysql \
    {source,sink}.{Paimon=connector-paimon,Cassandra=connector-cassandra,Neo4j=connector-neo4j}
  ln -sf "$PARTS_CACHE/$NAME"/{seatunnel-hadoop3,mysql}-*.jar "$DATA/$V/lib/"
  make_home "$DATA/$OLD" "$PARTS_CACHE/$NAME-old" {source,sink}.Pulsar=connector-pulsar
  ex CONNECTORJARS_HOME "$DATA/$V"
  ex CONNECTORJARS_OLD_HOME "$DATA/$OLD" ;;
*) part_main "$@" ;;
esac
