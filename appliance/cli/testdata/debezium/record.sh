#!/usr/bin/env bash
# Records what Debezium publishes for schema.sql and changes.sql into messages.tsv.gz. It needs Java 17 and Maven.
set -euo pipefail
cd "$(dirname "$0")"
version=3.7.1.Final
work=$(mktemp -d)
eval "$(../../../testbed/parts/postgres.sh)"
export PGPASSWORD=parts-secret
sql() { psql -XqAt -v ON_ERROR_STOP=1 "postgres://parts@$POSTGRES_ADDR/$1" "${@:2}"; }
dependency() { echo "<dependency><groupId>io.debezium</groupId><artifactId>debezium-$1</artifactId><version>$version</version></dependency>"; }

echo "<project><modelVersion>4.0.0</modelVersion><groupId>g</groupId><artifactId>a</artifactId><version>1</version><dependencies>
  $(dependency api) $(dependency embedded) $(dependency connector-postgres)</dependencies></project>" >"$work/pom.xml"
mvn -B -q -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/jars"

sql parts -c 'CREATE DATABASE recorded'
sql recorded -f schema.sql -c 'CREATE PUBLICATION dbz_publication FOR ALL TABLES' -c "SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')"
java -cp "$work/jars/*" -Dname=record -Dconnector.class=io.debezium.connector.postgresql.PostgresConnector -Dplugin.name=pgoutput \
  -Doffset.storage=org.apache.kafka.connect.storage.MemoryOffsetBackingStore -Dtopic.prefix=shop -Ddatabase.dbname=recorded \
  -Ddatabase.hostname="${POSTGRES_ADDR%:*}" -Ddatabase.port="${POSTGRES_ADDR#*:}" -Ddatabase.user=parts -Ddatabase.password="$PGPASSWORD" \
  Record.java "$work/messages.tsv" &
trap 'kill $! 2>/dev/null; wait; sql parts -c "DROP DATABASE recorded"; rm -rf "$work"' EXIT
until [ "$(sql recorded -c "SELECT active FROM pg_replication_slots WHERE slot_name = 'debezium'")" = t ]; do kill -0 $! || exit 1; sleep 1; done
sql recorded -f changes.sql
until grep -q '"id":99' "$work/messages.tsv"; do kill -0 $! || exit 1; sleep 1; done
gzip -9n <"$work/messages.tsv" >messages.tsv.gz
