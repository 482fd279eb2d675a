package config

import (
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// SQL configures queries of the job history.
type SQL struct {
	PostgresPort int // of the endpoint for PostgreSQL clients; 0: off
	// The limits of a query.
	Time          time.Duration
	Rows          int
	Bytes, Memory int64
	// AtOnce and PerUser are how many queries run at the same time, in all and of one user.
	AtOnce, PerUser int
}

// LeastSQLMemory is what a query of the views may need.
const LeastSQLMemory = 16 << 20

func sqlSection() option.Option {
	return section("sql", "Queries of the job history with SQL.",
		whole("postgres-port", 0, 0, 65535, "Port for PostgreSQL clients, such as psql, Grafana and pgx, which can read the job history there. It has the bind address and the certificate of the HTTP port. PostgreSQL uses 5432. 0 means off."),
		whole("max-seconds", 30, 1, 3600, "Query timeout in seconds, including the time to send the result."),
		whole("max-rows", 100_000, 1, 100_000_000, "Rows after which a result is truncated."),
		text("max-bytes", "64m", "Size at which a result is truncated."),
		text("max-memory", "256m", "Memory at which a query fails. Each query has its own process, so it cannot take the node's memory. All of them together get at most a quarter of the node's memory limit, if it has one."),
		whole("max-queries", 4, 1, 1000, "How many queries a node runs at the same time. Others wait for up to 10 seconds."),
		whole("max-queries-per-user", 2, 1, 1000, "Maximum number of concurrent queries per user."))
}

func (l *loader) sql(s *option.Values) {
	v := s.Object("sql")
	l.cfg.SQL = SQL{PostgresPort: int(v.Int("postgres-port")), Time: seconds(v, "max-seconds"), Rows: int(v.Int("max-rows")),
		Bytes: l.size(v, "max-bytes"), Memory: l.size(v, "max-memory"), AtOnce: int(v.Int("max-queries")), PerUser: int(v.Int("max-queries-per-user"))}
	if n := l.cfg.SQL.Memory; n > 0 && n < LeastSQLMemory {
		l.problems.Add(v.Problem("max-memory", "expected at least 16m", "with so little memory, queries fail"))
	}
}

// sqlPorts reports a port that is in use by another part of the node.
func (l *loader) sqlPorts() {
	c := l.cfg
	if p := c.SQL.PostgresPort; p > 0 && (p == c.Network.Port || (c.HTTP.Enabled && p == c.HTTP.Port)) {
		l.fail(conf.Pos{}, codeConflict, "choose another seatunnel.seikan.sql.postgres-port", "the port for PostgreSQL clients is also the node port or the HTTP port: %d", p)
	}
}
