#!/usr/bin/env bash
# make.sh SEIKAN: writes state.tar.gz, the state that release 001bff20 leaves of jobs with passwords in names, URLs and variables.
set -euo pipefail
bin=$(realpath "$1") out=$(dirname "$(realpath "$0")")/state.tar.gz
work=$(mktemp -d); cd "$work"
trap '[ -z "${node:-}" ] || kill "$node" 2>/dev/null; rm -rf "$work"' EXIT
sql() { python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "$@"; }
sql in.db 'create table t (id integer primary key); insert into t values (1), (2), (3)'
for db in local-failed node-failed; do sql $db.db 'create table t (id integer check (id < 0), jaas text)'; done

cat >new.conf <<'J'
env { job.name = "load postgres://ann:"${pw}"@db/shop" }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = "main.t", incremental_column = id } }
transform { Sql { query = "select id, 'password=MARKER-form&user=ann' as form from t" } }
sink { Jdbc { url = "jdbc:sqlite:"${out}, generate_sink_sql = true, table = t } }
J
cat >failed.conf <<'J'
env { job.name = "failed jdbc:mysql://db/shop?user=ann&password=MARKER-parameter", job.retry.times = 0 }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = "main.t" } }
transform { Sql { query = "select id, 'Module required password=\"MARKER-jaas\";' as jaas from t" } }
sink { Jdbc { url = "jdbc:sqlite:"${out}, generate_sink_sql = true, table = t } }
J

export SEIKAN_STATE_DIR=$work/local
"$bin" run -q new.conf --job-id 101 -i pw=MARKER-former -i out=first.db
"$bin" run -q new.conf --job-id 102 -i pw=MARKER-user -i out=local.db
"$bin" run -q failed.conf --job-id 103 -i out=local-failed.db && exit 1
"$bin" sql -c 'select count(*) from job_runs'
mkdir bin; printf '#!/bin/sh\ncase "$*" in *UnitPath*) echo "%s/units/user.control %s/units/user" ;; esac\n' "$work" "$work" >bin/systemctl; chmod +x bin/systemctl
PATH=$work/bin:/usr/bin:/bin HOME=$work "$bin" schedule failed.conf @yearly --timezone UTC -i out=local-failed.db

port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
mkdir -p node/config
cat >node/config/seatunnel.yaml <<Y
seatunnel:
  engine:
    http: { enable-http: false }
    checkpoint: { storage: { type: hdfs, plugin-config: { namespace: $work/checkpoints, storage.type: hdfs, "fs.defaultFS": "file:///" } } }
  seikan: { cluster-key-file: $work/seikan-cluster.key }
Y
echo "hazelcast: { cluster-name: passwords, network: { join: { tcp-ip: { enabled: true, member-list: [ '127.0.0.1:$port' ] } }, port: { auto-increment: false, port: $port } } }" >node/config/hazelcast.yaml
echo "hazelcast-client: { cluster-name: passwords, network: { cluster-members: [ '127.0.0.1:$port' ] } }" >node/config/hazelcast-client.yaml
export SEATUNNEL_HOME=$work/node SEIKAN_STATE_DIR=$work/node/state
"$bin" server >/dev/null 2>&1 & node=$!
until "$bin" job list; do sleep 1; done
"$bin" job submit new.conf --job-id 202 -i pw=MARKER-user -i out=node.db
"$bin" job submit failed.conf --job-id 203 -i out=node-failed.db || true
"$bin" schedule new.conf @yearly -m cluster --timezone UTC -i pw=MARKER-user -i out=node.db
until [ "$(python3 -c 'import sqlite3; print(*sqlite3.connect("file:node/state/history.db?mode=ro", uri=True).execute("select count(finish_ms) from run").fetchone())')" = 2 ]; do sleep 1; done
kill "$node"; wait "$node" || true; node=

rm -rf bin first.db local/logs node/logs node/config node/state/logs
tar --sort=name --owner=0 --group=0 --numeric-owner -cf - . | gzip -9n >"$out"
