#!/bin/sh
# Compiles Bridge.java to bridge.jar, or to the given file. With JDK 25, the result is reproducible.
# It targets Java 8, which many users of SeaTunnel run.
set -eu
cd "$(dirname "$0")"
jar=${1:-$PWD/bridge.jar}
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
javac --release 8 -g:none -Xlint:all,-options -Werror -d "$classes" Bridge.java
cd "$classes"
jar --create --file "$jar" --no-manifest --no-compress --date 2000-01-01T00:00:00Z Bridge.class 'Bridge$Action.class'
