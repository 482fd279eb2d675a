#!/usr/bin/env bash
# Tools that build, unpack and run an OCI image without a daemon, and render a Helm chart and a Compose file. It runs nothing.
NAME=containers
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() {
  part_apt buildah runc umoci ca-certificates
  part_conda containers kubernetes-helm docker-compose
}
part_start() { :; }
part_env() { ex CONTAINERS_BIN "$PARTS_CACHE/containers/bin"; }
part_main "$@"
