package mysql

import (
	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
)

// oceanbaseDialect is for tenants of OceanBase in MySQL mode.
type oceanbaseDialect struct{ variant }

var oceanbaseOwn = mysqlOwn{
	// The numbers below 4000 are those of MySQL. What OceanBase adds is about its nodes, transactions and timeouts.
	kind: func(e *mysql.MySQLError) (dialect.Failure, bool) { return dialect.Transient, e.Number >= 4000 },
	// A day, in microseconds. By default, a statement ends after 10 seconds and a transaction after 100.
	settings: []string{"SET ob_query_timeout = 86400000000, ob_trx_timeout = 86400000000, ob_trx_idle_timeout = 86400000000"},
}
