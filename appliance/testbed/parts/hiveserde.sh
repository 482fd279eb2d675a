#!/usr/bin/env bash
# Hive's own input formats, output formats and SerDes, as an independent reader and writer. A tool, no server.
#   hiveserde.sh run PORT COMMAND...   with the port of a metastore on this machine; see lakes/HiveSerDe.java
NAME=hiveserde
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

jar() { # group artifact version
  echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>"
  echo '<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>'
}
part_install() {
  _locked hiveserde part_jars hive-exec-3.1.3 <<X
<dependencies>
$(jar org.apache.hive hive-exec 3.1.3; jar org.apache.thrift libfb303 0.9.3; jar commons-codec commons-codec 1.15)
<dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>3.4.1</version></dependency>
</dependencies>
X
}
case ${1:-install} in
run) part_install >&2; shift; exec java -Xmx512m $BRIEF_JVM --add-opens=java.base/java.{net,nio}=ALL-UNNAMED -cp "$JARS/*" "$PARTS_DIR/lakes/HiveSerDe.java" "$@" ;;
install | start) part_install >&2 ;;
stop | wipe) ;;
*) die "usage: $0 install | run PORT COMMAND..." ;;
esac
