#!/bin/sh
# build-jar.sh STARTER [FILE] compiles java/ against seatunnel-starter 2.3.8 to host.jar, or to FILE. With JDK 25, the result is reproducible.
# It targets Java 8, which many users of SeaTunnel run.
set -eu
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
javac -J-XX:TieredStopAtLevel=1 --release 8 -g:none -proc:none -Xlint:all,-options,-classfile,-serial -Werror -cp "$1" -d "$classes" "$here"/java/*.java
cd "$classes"
jar --create --file "${2:-$here/host.jar}" --no-manifest --no-compress --date 2000-01-01T00:00:00Z seikan/*.class
