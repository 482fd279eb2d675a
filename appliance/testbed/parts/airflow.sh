#!/usr/bin/env bash
# Apache Airflow, which runs the example of the manual. A tool: the test starts the processes that it needs.
#   airflow.sh run ARGS...    the airflow command
NAME=airflow
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() { _locked airflow part_venv airflow --no-compile apache-airflow==3.4.1; }
case ${1:-install} in
run)
  part_install >&2
  shift
  export PATH=$VENV/bin:$PATH SCARF_ANALYTICS=false DO_NOT_TRACK=1 AIRFLOW__USAGE_DATA_COLLECTION__ENABLED=False
  exec airflow "$@" ;;
install | start) part_install >&2 ;;
stop | wipe) ;;
*) die "usage: $0 install | run ARGS..." ;;
esac
