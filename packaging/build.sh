#!/usr/bin/env bash
# Builds what is handed out, into build/dist: bit for bit the same from the same commit. Called by make:
#
#   packaging/build.sh static ARCH    seikan-linux-ARCH, one static program
#   packaging/build.sh compile ARCH   only its Go packages, into Go's cache
#   packaging/build.sh sbom ARCH      what it is made of, and the licenses' texts
#   packaging/build.sh deb|rpm|tarball ARCH
#   packaging/build.sh image ARCH     an OCI archive, built from the Dockerfile by buildah; image-files: only its files
#   packaging/build.sh sums           SHA256SUMS of all of it
#
# VERSION, COMMIT, MAINTAINER and DIST come from the environment. The default maintainer
# has an address that looks like one, as dpkg and lintian ask, and that can never be anybody's: RFC 2606
# reserves .invalid. Who hands packages out sets MAINTAINER="Name <address>". Tests set GZIP_LEVEL=1 to save time,
# and PGO=off, because a profile-guided build compiles every package again.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022
what=$1 arch=${2:-}
dist=${DIST:-build/dist}
# The caller's flags would change the bytes. SQLite's C code is optimized for size, as its authors recommend.
GOFLAGS="-buildvcs=false $(grep '^.\?-' packaging/goflags | paste -s -d ' ')"
export GOFLAGS CGO_CFLAGS=-Os
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.45.2
: "${VERSION:?}" "${COMMIT:?}" "${MAINTAINER:=Seikan developers <seikan@seikan.invalid>}"
: "${GZIP_LEVEL:=8}" # level 9 takes three times as long, and saves half a percent
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
binary=$dist/seikan-linux-$arch name=seikan-$VERSION-linux-$arch stage=build/stage/$what-$VERSION-$arch
mkdir -p "$dist"

go_for_arch() { # command argument...
  local cc=gcc
  if [ "$arch" != "$(go env GOHOSTARCH)" ]; then
    case $arch in
      amd64) cc=x86_64-linux-gnu-gcc ;;
      arm64) cc=aarch64-linux-gnu-gcc ;;
      *) echo "build.sh: unknown architecture $arch; expected amd64 or arm64" >&2; exit 2 ;;
    esac
    command -v "$cc" >/dev/null || { echo "build.sh: $cc is missing: apt-get install gcc-${cc%-gcc} libc6-dev-$arch-cross" >&2; exit 1; }
  fi
  # Everything that differs from machine to machine or day to day is left out. sqlite's load_extension
  # needs dlopen, which a static program does not have.
  GOGC=${GOGC:-400} CC=$cc CGO_ENABLED=1 GOOS=linux GOARCH=$arch go "$1" -pgo="${PGO:-packaging/default.pgo}" "${@:2}"
}

static() {
  go_for_arch build \
    -ldflags "-s -w -buildid= -linkmode external -extldflags '-static -Wl,--build-id=none' -X seikan/appliance/cli.Version=${VERSION%%+*} -X seikan/appliance/cli.Commit=$COMMIT" \
    -o "$binary" ./appliance
  ls -l "$binary"
}

sbom() { # the notices under one name in all packages
  go run ./packaging/sbom "$binary" "$VERSION" "$dist/$name.notices.txt" >"$dist/$name.spdx.json"
}

# stage: what nfpm.yaml and the tarball take, besides files of the source tree
stage() {
  rm -rf "$stage"
  mkdir -p "$stage/scripts"
  install -m 0755 "$binary" "$stage/seikan"
  go run ./packaging/man "$VERSION" "$stage/pages"
  for f in packaging/scripts/*.sh; do
    sed "s/@VERSION@/$VERSION/g" "$f" >"$stage/scripts/$(basename "$f")"
  done
  cp "$dist/$name.spdx.json" "$stage/sbom.spdx.json"
  gzip -9n <"$dist/$name.notices.txt" >"$stage/third-party-notices.txt.gz"
  sed "s|build/stage/|$stage/|; s|@GZIP_LEVEL@|$GZIP_LEVEL|" packaging/nfpm.yaml >"$stage/nfpm.yaml"
}

tools=${TOOLS:-$PWD/build/tools}
tools() { # installed beside and renamed, since several packages may be built at a time
  [ ! -x "$tools/nfpm" ] || return 0
  GOBIN=$tools/new.$$ GOGC=400 go install -ldflags='-s -w' "$nfpm"
  mv "$tools/new.$$/nfpm" "$tools/nfpm" && rmdir "$tools/new.$$"
}

package() {
  tools
  stage
  run_nfpm package --config "$stage/nfpm.yaml" --packager "$1" --target "$dist/"
  rm -rf "$stage"
}

run_nfpm() { # outside this module, whose go.mod does not know it; GOARCH names the package's architecture
  GOARCH=$arch VERSION=$VERSION MAINTAINER=$MAINTAINER "$tools/nfpm" "$@"
}

tarball() {
  stage
  local top=$stage/tar/seikan-$VERSION
  mkdir -p "$top/logs" "$top/share"
  cp -r packaging/home/. "$top/"
  cp -r db/views/questions "$top/sql"
  install -m 0755 "$stage/seikan" "$top/bin/seikan"
  install -m 0755 packaging/install.sh "$top/bin/install.sh"
  cp -r systemd "$stage/scripts" packaging/profile.sh packaging/default "$top/share/"
  cp -r "$stage"/pages/completions "$top/share/"
  mkdir "$top/share/man" && cp -r "$stage"/pages/man? "$top/share/man/"
  install -m 0644 packaging/README-tarball.md "$top/README.md"
  cp LICENSE "$stage/sbom.spdx.json" "$stage/third-party-notices.txt.gz" "$top/"
  tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --mode=go+rX,go-w -C "$stage/tar" -c "seikan-$VERSION" |
    gzip -n "-$GZIP_LEVEL" >"$dist/$name.tar.gz"
  ls -l "$dist/$name.tar.gz"
  rm -rf "$stage"
}

image_files() {
  stage=build/stage/image-$VERSION-$arch
  local top=$stage/readonly home=$stage/readonly/opt/seikan script
  rm -rf "$stage"
  mkdir -p "$home/bin" "$top/etc/ssl/certs" "$stage"/writable/{data,tmp,var/lib/seikan/checkpoint}
  chmod -R g+w "$stage/writable" # for runtimes that assign a user in group 0
  chmod 1777 "$stage/writable/tmp"
  install -m 0755 "$binary" "$home/bin/seikan"
  for script in seatunnel seatunnel-cluster seatunnel-connector; do ln -s seikan "$home/bin/$script.sh"; done
  cp -r packaging/container/config packaging/home/examples packaging/home/monitoring LICENSE "$home/"
  ln -s hazelcast.yaml "$home/config/hazelcast-master.yaml"
  ln -s hazelcast.yaml "$home/config/hazelcast-worker.yaml"
  gzip -9n <"$dist/$name.notices.txt" >"$home/third-party-notices.txt.gz"
  # Not the system's bundle, which also has the private authorities of this machine.
  awk 1 /usr/share/ca-certificates/mozilla/*.crt >"$top/etc/ssl/certs/ca-certificates.crt"
  echo 'seikan:x:10001:0::/var/lib/seikan:/sbin/nologin' >"$top/etc/passwd"
  chmod -R a+rX "$top"
}

image() {
  command -v buildah >/dev/null || { echo "build.sh: buildah is missing: apt-get install buildah" >&2; exit 1; }
  image_files
  local store
  store=$(mktemp -d)
  buildah --root "$store/root" --runroot "$store/run" --storage-driver vfs build --quiet --isolation chroot --pull-never --arch "$arch" \
    --timestamp "$SOURCE_DATE_EPOCH" --disable-compression=false --build-context files="$stage" \
    --tag "oci-archive:$dist/$name.oci.tar:seikan:${VERSION%%+*}" packaging/container
  rm -rf "$stage" "$store"
  ls -l "$dist/$name.oci.tar"
}

case $what in
  image) image ;;
  image-files) image_files ;;
  static) static ;;
  compile) go_for_arch list -export -deps ./appliance >/dev/null ;;
  sbom) sbom ;;
  tools) tools ;;
  deb | rpm) package "$what" ;;
  tarball) tarball ;;
  sums) (cd "$dist" && rm -f SHA256SUMS.asc seikan.asc && find . -maxdepth 1 -type f ! -name SHA256SUMS -printf '%f\n' | LC_ALL=C sort | xargs sha256sum >SHA256SUMS && cat SHA256SUMS) ;;
  *) sed -n '2,/^set/p' "$0" | grep '^#' >&2; exit 2 ;;
esac
