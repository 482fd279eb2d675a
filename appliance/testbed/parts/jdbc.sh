#!/usr/bin/env bash
# JDBC drivers, and two databases that only such a driver can reach: H2 on JDBC_PORT and Derby on +1.
# JDBC_HOME is a SEATUNNEL_HOME whose lib has the drivers. A database is created at its first use.
# JDBC_DUCKDB_HOME has DuckDB's driver, whose native library would slow down every other JVM.
NAME=jdbc
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
part_init 30092

part_install() {
  _locked jdbc drivers
  JARS=$PARTS_CACHE/jdbc-drivers
}
drivers() {
  local artifact group name version all=
  for artifact in com.h2database:h2:2.4.240 org.apache.derby:{derby,derbynet,derbyclient}:10.14.2.0 org.postgresql:postgresql:42.7.7 com.mysql:mysql-connector-j:8.4.0 \
    com.oracle.database.jdbc:ojdbc8:23.7.0.25.01 com.microsoft.sqlserver:mssql-jdbc:12.10.2.jre11 com.dameng:DmJdbcDriver18:8.1.3.140 com.ibm.db2:jcc:11.5.9.0; do
    IFS=: read -r group name version <<<"$artifact"
    all+="<dependency><groupId>$group</groupId><artifactId>$name</artifactId><version>$version</version>"
    all+="<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>"
  done
  part_jars jdbc-drivers <<<"<dependencies>$all</dependencies>"
  part_jars duckdb-driver <<<"<dependencies><dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId>
    <version>2.0.1.0</version></dependency></dependencies>"
}
part_start() {
  need_ports "$PORT" $((PORT + 1))
  mkdir -p "$DATA/h2" "$DATA/derby" "$DATA/home" "$DATA/duckdb-home"
  ln -sfn "$PARTS_CACHE/duckdb-driver" "$DATA/duckdb-home/lib"
  ln -sfn "$JARS" "$DATA/home/lib"
  local java=(java -Xmx512m $BRIEF_JVM -Duser.timezone=UTC -cp "$JARS/*")
  part_spawn h2 - "${java[@]}" -Dh2.bindAddress=127.0.0.1 org.h2.tools.Server -tcp -tcpPort "$PORT" -baseDir "$DATA/h2" -ifNotExists
  # When Derby recompiles a stale plan of its metadata queries, concurrent sessions can block each other until their locks time out.
  part_spawn derby - "${java[@]}" -Dderby.system.home="$DATA/derby" -Dderby.connection.requireAuthentication=true -Dderby.user.app=parts-secret \
    -Dderby.locks.deadlockTimeout=1 -Dderby.language.stalePlanCheckInterval=2147483647 \
    org.apache.derby.drda.NetworkServerControl start -h 127.0.0.1 -p $((PORT + 1)) -noSecurityManager
  part_wait h2 60 port_open "$PORT"
  part_wait derby 60 port_open $((PORT + 1))
}
part_env() {
  ex JDBC_HOME "$DATA/home"; ex JDBC_H2_ADDR "127.0.0.1:$PORT"; ex JDBC_DERBY_ADDR "127.0.0.1:$((PORT + 1))"
  ex JDBC_DUCKDB_HOME "$DATA/duckdb-home"; ex JDBC_USER app; ex JDBC_PASSWORD parts-secret
}
part_main "$@"
