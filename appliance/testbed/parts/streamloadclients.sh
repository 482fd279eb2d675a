#!/usr/bin/env bash
# The vendors' Stream Load clients, which prove the stand-in for Doris and StarRocks. It runs nothing.
NAME=streamloadclients
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 0

part_install() {
  # Loading needs none of the SQL drivers that pydoris depends on.
  part_venv pydoris --no-deps --no-compile pydoris==1.2.0 requests==2.34.2 urllib3==2.8.1 idna==3.22 certifi==2026.10.19.post1 charset-normalizer==3.5.3
  part_jars starrocks-sdk <<'XML'
<dependencies>
  <dependency>
    <groupId>com.starrocks</groupId><artifactId>starrocks-stream-load-sdk</artifactId><version>1.0</version><classifier>jar-with-dependencies</classifier>
    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
  </dependency>
  <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
</dependencies>
XML
}
part_start() { :; }
part_env() {
  part_install
  ex STREAMLOADCLIENTS_PYTHON "$VENV/bin/python"
  ex STREAMLOADCLIENTS_JARS "$JARS"
}
part_main "$@"
