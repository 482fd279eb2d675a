#!/usr/bin/env bash
# Debian's Prometheus. A tool: the test writes its configuration.
#   prometheus.sh prometheus ARGS...
#   prometheus.sh promtool ARGS...
NAME=prometheus
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() { part_apt prometheus; }
case ${1:-install} in
prometheus | promtool) part_install >&2; exec "$@" ;;
install | start) part_install >&2 ;;
stop | wipe) ;;
*) die "usage: $0 install | prometheus ARGS... | promtool ARGS..." ;;
esac
