#!/usr/bin/env bash
# A current ClickHouse: the engine of its makers' chdb library (npm), run as clickhouse-local with its own TCP and HTTP listeners.
# CLICKHOUSE_PORT native TCP, +1 HTTP. It has no Keeper, so no Replicated tables.
NAME=clickhouse
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 23900
V=${CLICKHOUSE_VERSION:-26.7.3-stable.1}
CU=${CLICKHOUSE_USER:-parts} CP=${CLICKHOUSE_PASSWORD:-parts-secret} DB=${CLICKHOUSE_DB:-parts}
LIB=$PARTS_CACHE/chdb-$V/libchdb.so

part_install() { [ -e "$LIB" ] || _locked chdb unpack; }
unpack() {
  [ -e "$LIB" ] && return 0
  local arch=x64 t=$PARTS_CACHE/chdb-$V.tmp; [ "$(uname -m)" = aarch64 ] && arch=arm64
  say "npm pack @chdb/lib-linux-$arch-gnu@$V"
  rm -rf "$t" "${LIB%/*}"; mkdir -p "$t"
  (cd "$t" && npm pack --silent "@chdb/lib-linux-$arch-gnu@$V" </dev/null >/dev/null && tar xzf ./*.tgz package/libchdb.so) || die "npm pack failed"
  mv "$t/package" "${LIB%/*}"; rm -rf "$t"
}
part_start() {
  need_ports "$PORT" $((PORT + 1))
  mkdir -p "$DATA/c"
  cat >"$DATA/config.xml" <<X
<clickhouse>
<logger><level>warning</level><console>1</console></logger>
<listen_host>127.0.0.1</listen_host><tcp_port>$PORT</tcp_port><http_port>$((PORT + 1))</http_port>
<users_config>$DATA/users.xml</users_config><timezone>${CLICKHOUSE_TZ:-UTC}</timezone>
<send_crash_reports><enabled>false</enabled></send_crash_reports>
<mark_cache_size>268435456</mark_cache_size><background_schedule_pool_size>16</background_schedule_pool_size>
<remote_servers><parts><shard><replica><host>127.0.0.1</host><port>$PORT</port><user>$CU</user><password>$CP</password></replica></shard></parts></remote_servers>
</clickhouse>
X
  local rest='<networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>'
  # users cannot be created by SQL
  limited() { echo "<$1><password>$CP</password>$rest<grants><query>GRANT $2 ON *.*</query><query>GRANT TABLE ENGINE ON *</query></grants></$1>"; }
  cat >"$DATA/users.xml" <<X
<clickhouse>
<profiles><default/></profiles><quotas><default/></quotas>
<users><default><password/>$rest</default><$CU><password>$CP</password>$rest</$CU>
$(limited reader SELECT)$(limited inserter 'SELECT, INSERT')$(limited creator 'SELECT, INSERT, CREATE TABLE')</users>
</clickhouse>
X
  # the library's chdb_query_cmdline is clickhouse-local's main; the last query never ends and so keeps it alive
  TZ=${CLICKHOUSE_TZ:-UTC} part_spawn clickhouse - python3 -c '
import ctypes, sys
lib = ctypes.CDLL(sys.argv[1])
args = [b"clickhouse"] + [a.encode() for a in sys.argv[2:]]
lib.chdb_query_cmdline.restype = ctypes.c_void_p
lib.chdb_result_error.restype = ctypes.c_char_p
result = lib.chdb_query_cmdline(len(args), (ctypes.c_char_p * len(args))(*args))
sys.exit(lib.chdb_result_error(ctypes.c_void_p(result)))' "$LIB" --config-file="$DATA/config.xml" --path="$DATA/c" \
    --query="CREATE DATABASE IF NOT EXISTS $DB; SYSTEM START LISTEN TCP; SYSTEM START LISTEN HTTP;
      SELECT sleepEachRow(1) FROM system.numbers SETTINGS max_block_size = 1 FORMAT Null"
  part_wait clickhouse 120 curl -fsS -u "$CU:$CP" "http://127.0.0.1:$((PORT + 1))/?database=$DB" -d 'SELECT 1'
}
part_env() {
  ex CLICKHOUSE_ADDR "127.0.0.1:$PORT"; ex CLICKHOUSE_HTTP "http://127.0.0.1:$((PORT + 1))"
  ex CLICKHOUSE_USER "$CU"; ex CLICKHOUSE_PASSWORD "$CP"; ex CLICKHOUSE_DB "$DB"
}
part_main "$@"
