#!/usr/bin/env bash
# PostgreSQL 18 with logical decoding, from conda-forge.
# POSTGRES18_PRIMARY=host:port: a standby of that server, which can copy its replication slots.
NAME=postgres18 DEFAULT_PORT=25418 VERSION=18 EXTENSIONS=()
. "$(dirname "${BASH_SOURCE[0]}")/lib-postgres.sh"
part_main "$@"
