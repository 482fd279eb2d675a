#!/usr/bin/env bash
# The programs that query the history in the tests of sqlclients: Python with its packages, rqlite's shell, psql,
# sqlite3 and Gnumeric. It runs nothing: the tests start their own node.
NAME=sqlclients
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

# duckdb and its extension must have the same version.
packages=(
  pyrqlite==2.2.3 sqlalchemy-rqlite==2.0 SQLAlchemy==2.1.11 pandas==3.1.2
  datasette==0.65.8 duckdb==2.0.0 duckdb-extension-sqlite-scanner==2.0.0
  'psycopg[binary]==3.3.11'
  pyarrow==27.0.0 openpyxl==3.1.5
)
rqlite=v8.43.4
shell=$PARTS_CACHE/bin/rqlite

# rqlite's go.mod replaces modules, so go install does not take its shell.
build_shell() {
  [ -x "$shell" ] && [ "$(cat "$shell.version" 2>/dev/null)" = "$rqlite" ] && return 0
  local d=$PARTS_CACHE/rqlite-shell
  say "go build rqlite's shell $rqlite"
  rm -rf "$d"; mkdir -p "$d" "$PARTS_CACHE/bin"
  (cd "$d" && go mod init shell && go get "github.com/rqlite/rqlite/v8/cmd/rqlite@$rqlite" &&
    go build -trimpath -ldflags='-s -w' -o "$shell" github.com/rqlite/rqlite/v8/cmd/rqlite) >"$d/log" 2>&1 </dev/null ||
    { tail -20 "$d/log" >&2; die "rqlite's shell was not built"; }
  printf %s "$rqlite" >"$shell.version"
}

part_install() {
  command -v psql >/dev/null || part_apt postgresql-client
  command -v sqlite3 >/dev/null || part_apt sqlite3
  command -v ssconvert >/dev/null || part_apt gnumeric
  part_venv sqlclients "${packages[@]}"
  build_shell
}
part_start() { :; }
part_env() {
  part_venv sqlclients "${packages[@]}"
  ex SQLCLIENTS_PYTHON "$VENV/bin/python"
  ex SQLCLIENTS_RQLITE "$shell"
  ex SQLCLIENTS_PSQL "$(command -v psql)"
  ex SQLCLIENTS_SQLITE3 "$(command -v sqlite3)"
  ex SQLCLIENTS_SSCONVERT "$(command -v ssconvert)"
}
part_main "$@"
