#!/usr/bin/env bash
# SQLite's own command-line client, from Debian. It runs nothing.
NAME=sqlite
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() { part_apt sqlite3; }
part_start() { :; }
part_env() { :; }
part_main "$@"
