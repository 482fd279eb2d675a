# PostgreSQL with logical decoding, as user postgres. A part script sets NAME, DEFAULT_PORT and, for a server from conda-forge,
# VERSION and EXTENSIONS (packages), sources this file, and calls part_main. Its own part_install must set B to the programs' directory.
# NAME_PRIMARY=host:port: a standby of that server, which can copy its replication slots.
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init "$DEFAULT_PORT"
setting() { local name=${NAME^^}_$1; printf %s "${!name:-${2:-}}"; } # suffix [default]
PG_USER=$(setting USER parts) PG_PASS=$(setting PASSWORD parts-secret) PG_DB=$(setting DB parts) PRIMARY=$(setting PRIMARY)

part_install() {
  id postgres >/dev/null 2>&1 || useradd --system --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin postgres
  part_conda "postgresql-$VERSION" "postgresql=$VERSION" "${EXTENSIONS[@]}"
  B=$CONDA/bin
}
# Processes of a killed server end by themselves, a little later.
ended() { ! grep -qxF "$DATA/pg" < <(readlink /proc/[0-9]*/cwd); }
# The password as a SCRAM verifier with one iteration. With the usual 4096, logins take a third of the CPU time of a test.
cheap_verifier() {
  python3 - "$PG_PASS" <<'P'
import base64, hashlib, hmac, sys
salt = b"parts-salt-value"
key = hashlib.pbkdf2_hmac("sha256", sys.argv[1].encode(), salt, 1)
stored, server = hashlib.sha256(hmac.digest(key, b"Client Key", "sha256")).digest(), hmac.digest(key, b"Server Key", "sha256")
print("SCRAM-SHA-256$1:%s$%s:%s" % tuple(base64.b64encode(b).decode() for b in (salt, stored, server)))
P
}
part_start() {
  need_ports "$PORT"
  part_wait - 20 ended
  if [ ! -s "$DATA/pg/PG_VERSION" ] && [ -n "$PRIMARY" ]; then
    install -d -o postgres -g postgres -m 700 "$DATA/pg"
    (cd / && setpriv --reuid=postgres --regid=postgres --init-groups "$B/pg_basebackup" -D "$DATA/pg" -R -C -S standby -c fast --no-sync \
      -d "postgres://postgres:$PG_PASS@$PRIMARY/postgres" >"$LOG/basebackup.log" 2>&1) || die "pg_basebackup failed: $(cat "$LOG/basebackup.log")"
    printf '%s\n' "unix_socket_directories = '$DATA/pg'" 'hot_standby_feedback = on' >>"$DATA/pg/postgresql.conf"
  elif [ ! -s "$DATA/pg/PG_VERSION" ]; then
    install -d -o postgres -g postgres -m 700 "$DATA/pg"
    install -o postgres -m 600 /dev/null "$DATA/pw"; printf %s "$PG_PASS" >"$DATA/pw"
    (cd / && setpriv --reuid=postgres --regid=postgres --init-groups "$B/initdb" -D "$DATA/pg" -U postgres -A scram-sha-256 \
      --pwfile="$DATA/pw" -E UTF8 --locale=C.UTF-8 ${DISPOSABLE:+--no-sync} >"$LOG/initdb.log" 2>&1) || die "initdb failed, see $LOG/initdb.log"
    cat >>"$DATA/pg/postgresql.conf" <<C
listen_addresses = '127.0.0.1'
unix_socket_directories = '$DATA/pg'
wal_level = logical
max_wal_senders = 60
max_replication_slots = 60
shared_buffers = 128MB
max_connections = 200
C
  fi
  rm -f "$DATA/pg/postmaster.pid" "$DATA"/pg/.s.PGSQL.*
  part_spawn postgres postgres "$B/postgres" -D "$DATA/pg" -p "$PORT" ${DISPOSABLE:+-c fsync=off -c jit=off}
  part_wait postgres 60 "$B/pg_isready" -q -h 127.0.0.1 -p "$PORT"
  export PGPASSWORD=$PG_PASS
  local q=("$B/psql" -X -q -h 127.0.0.1 -p "$PORT" -U postgres -d postgres -v ON_ERROR_STOP=1)
  if [ -z "$("${q[@]}" -Atc "select 1 from pg_roles where rolname='$PG_USER'")" ]; then
    local password=$PG_PASS
    [ -z "$DISPOSABLE" ] || password=$(cheap_verifier)
    "${q[@]}" -c "create role $PG_USER login superuser replication password '$password'" -c "create database $PG_DB owner $PG_USER"
  fi
}
part_env() {
  ex "${NAME^^}_ADDR" "127.0.0.1:$PORT"; ex "${NAME^^}_USER" "$PG_USER"; ex "${NAME^^}_PASSWORD" "$PG_PASS"; ex "${NAME^^}_DB" "$PG_DB"
  ex "${NAME^^}_URL" "postgres://$PG_USER:$PG_PASS@127.0.0.1:$PORT/$PG_DB?sslmode=disable"
  ex "${NAME^^}_JDBC_URL" "jdbc:postgresql://127.0.0.1:$PORT/$PG_DB"
}
part_stop() { # SIGINT: the fast shutdown, with clients still connected
  if part_alive postgres; then read -r p _ <"$RUN/postgres.pid"; kill -INT "$p"; fi
  stop_pidfile "$RUN/postgres.pid" 30
}
