#!/usr/bin/env bash
# InfluxDB 1.6, with authentication, and the vendor's Python client.
NAME=influxdb
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 28086
IU=${INFLUXDB_USER:-parts} IP=${INFLUXDB_PASSWORD:-parts-secret} DB=${INFLUXDB_DB:-parts}
part_install() { part_apt influxdb python3-influxdb curl; }
part_start() {
  need_ports "$PORT" $((PORT + 1))
  install -d -o influxdb -g influxdb "$DATA/i"
  cat >"$DATA/influxdb.conf" <<C
reporting-disabled = true
bind-address = "127.0.0.1:$((PORT + 1))"
[meta]
  dir = "$DATA/i/meta"
[data]
  dir = "$DATA/i/data"
  wal-dir = "$DATA/i/wal"
[http]
  bind-address = "127.0.0.1:$PORT"
  auth-enabled = true
C
  chmod 644 "$DATA/influxdb.conf"
  part_spawn influxd influxdb influxd -config "$DATA/influxdb.conf"
  part_wait influxd 30 curl -fsS "http://127.0.0.1:$PORT/ping"
  curl -fsS -o /dev/null "http://127.0.0.1:$PORT/query" --data-urlencode "q=CREATE USER $IU WITH PASSWORD '$IP' WITH ALL PRIVILEGES" || true
  curl -fsS -o /dev/null -u "$IU:$IP" "http://127.0.0.1:$PORT/query" --data-urlencode "q=CREATE DATABASE $DB"
}
part_env() { ex INFLUXDB_ADDR "127.0.0.1:$PORT"; ex INFLUXDB_URL "http://127.0.0.1:$PORT"; ex INFLUXDB_USER "$IU"; ex INFLUXDB_PASSWORD "$IP"; ex INFLUXDB_DB "$DB"; }
part_main "$@"
