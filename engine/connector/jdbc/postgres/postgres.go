package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// New returns the dialect of PostgreSQL, or of a database with its protocol.
func New(t *jdbcurl.Target) dialect.Dialect {
	base := family{target: t, abilities: new(dialect.Abilities)}
	d := productOf(base)
	*base.abilities = dialect.Resolve(d)
	return d
}

func productOf(base family) dialect.Dialect {
	like := variant{base}
	switch base.target.Product {
	case jdbcurl.CockroachDB:
		return cockroachDialect{like}
	case jdbcurl.Greenplum:
		return greenplumDialect{like}
	case jdbcurl.Kingbase:
		return kingbaseDialect{like}
	case jdbcurl.OpenGauss:
		return opengaussDialect{like}
	case jdbcurl.Redshift:
		return redshiftDialect{like}
	}
	return server{family: base, expectsMarks: new(atomic.Bool)}
}

// server is PostgreSQL itself. It has the capabilities that databases with the same protocol lack.
type server struct {
	family
	expectsMarks *atomic.Bool // a key has been deferred or found so, see DeferredKeys
}

var (
	_ dialect.Native = server{}
	_ dialect.Server = server{}
)

func (d server) Traits() dialect.Traits {
	t := d.family.Traits()
	t.System = d.Name()
	t.Flavor = sqltext.PostgreSQL
	t.QualifiedTables = qualifiedTables
	t.LockWait = lockWait
	t.FoldsNames = true
	t.VerbatimSessions = true
	t.ShowsComments = true
	t.DDL = ddlTraits
	return t
}

// family is what PostgreSQL shares with the databases that speak its protocol. It connects through pgconn.
type family struct {
	dialect.ANSI
	target    *jdbcurl.Target
	abilities *dialect.Abilities // of the product that embeds the family
}

func (d family) Abilities() *dialect.Abilities { return d.abilities }

func (d family) Name() string { return string(d.target.Product) }

func (d family) Traits() dialect.Traits {
	t := d.ANSI.Traits()
	t.MaxName = 63 // NAMEDATALEN - 1; the server truncates longer names
	t.AbortsOnError = true
	t.SuspendForeignKeys = "SET LOCAL session_replication_role = replica"
	t.ResumeForeignKeys = "SET LOCAL session_replication_role = DEFAULT"
	t.SuspendPrivilege = "GRANT SET ON PARAMETER session_replication_role TO the job's user"
	t.CheckAtOnce = "SET CONSTRAINTS ALL IMMEDIATE"
	t.SetFunctions = "SELECT DISTINCT proname::text FROM pg_proc WHERE proretset"
	t.TransactionalDDL = true
	t.ZoneParameter = "options=-c%20TimeZone="
	return t
}

// pgSettings are the settings of each session. Values are read as texts, so their form must not depend on the server.
const pgSettings = "SET extra_float_digits = 3; SET bytea_output = 'hex'; SET intervalstyle = 'postgres'; SET standard_conforming_strings = on"

// pgDefaults replace what a role or a database has set for its applications. The options of the URL take precedence.
var pgDefaults = []struct{ name, value string }{{"statement_timeout", "0"}, {"array_nulls", "on"}, {"transform_null_equals", "off"}, {"xmloption", "content"},
	{"synchronize_seqscans", "off"}} // a table without a key is read from its first page

// pgWriterSettings let the server roll back what a lost or paused node has left open within a minute or so. Its defaults are never
// and two hours.
const pgWriterSettings = "; SET idle_in_transaction_session_timeout = 60000; SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3"

// pgOwnSettings has those of databases that lack some.
var pgOwnSettings = map[jdbcurl.Product]string{jdbcurl.Redshift: "SET extra_float_digits = 2"}

func (d family) Open(c dialect.Endpoint) (*sql.DB, error) {
	config, err := pgConfig(c)
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("%s: %w", c.Shown(), err))
	}
	connector := pgConnector{config: config, target: c.Target, settings: d.settings(c), verbatim: c.Verbatim}
	connector.bouncer = c.Target.Product == jdbcurl.PostgreSQL
	return sql.OpenDB(connector), nil
}

// Settings returns the statements with which every session of a database begins.
func Settings(p jdbcurl.Product) string { return cmp.Or(pgOwnSettings[p], pgSettings) }

// settings returns the statements with which a session begins.
func (d family) settings(c dialect.Endpoint) string {
	out := Settings(c.Target.Product)
	if c.Target.Product == jdbcurl.PostgreSQL {
		for _, s := range pgDefaults {
			if _, given := c.Target.Option(s.name); !given {
				out += "; SET " + s.name + " = " + s.value
			}
		}
		if c.Write {
			out += pgWriterSettings
		}
	}
	if schemas := c.Target.Schemas; len(schemas) > 0 {
		out += "; SET search_path = " + strings.Join(dialect.QuoteAll(d, schemas), ", ")
	}
	return out
}

// pgConfig sets everything that pgconn would otherwise take from the environment of the process.
func pgConfig(c dialect.Endpoint) (*pgconn.Config, error) {
	t := c.Target
	var hosts, ports []string
	for _, h := range t.Hosts {
		hosts = append(hosts, h.Name)
		ports = append(ports, strconv.Itoa(h.Port))
	}
	var dsn strings.Builder
	for _, p := range [][2]string{{"host", strings.Join(hosts, ",")}, {"port", strings.Join(ports, ",")}, {"dbname", cmp.Or(t.Database, t.User)}, {"user", t.User},
		{"sslmode", t.TLS.Mode}, {"sslrootcert", t.TLS.CA}, {"sslcert", t.TLS.Cert}, {"sslkey", t.TLS.Key}, {"target_session_attrs", cmp.Or(t.Attributes, "any")}} {
		if p[1] != "" {
			fmt.Fprintf(&dsn, "%s='%s' ", p[0], strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(p[1]))
		}
	}
	config, err := pgconn.ParseConfig(dsn.String())
	if err != nil { // its own text repeats the connection string
		return nil, cmp.Or(errors.Unwrap(err), errors.New("the connection options are not valid"))
	}
	config.ConnectTimeout = cmp.Or(t.Connect, c.Timeout)
	config.RuntimeParams = map[string]string{"application_name": cmp.Or(t.Application, "Seikan"), "DateStyle": "ISO, YMD", "TimeZone": "UTC", "client_encoding": "UTF8"}
	if zone := t.SessionZone(c.Write); zone != nil {
		config.RuntimeParams["TimeZone"] = zone.String()
	}
	config.DialFunc = c.Dial
	if c.Tunnel != nil {
		config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil } // the SSH server resolves it
	}
	if t.Options != "" {
		config.RuntimeParams["options"] = t.Options
	}
	return config, nil
}

func (family) Parameter(n int) string { return fmt.Sprintf("$%d", n) }

func (d family) Compared(n int, _ record.Column) string { return d.Parameter(n) }

// Ascending leaves out NULLS FIRST where it can, because the server would not use an index.
func (family) Ascending(expr string, c record.Column, exact bool) string {
	if exact && c.Type.Kind == record.String {
		expr += `::text COLLATE "C"`
	}
	if !c.NotNull {
		expr += " NULLS FIRST"
	}
	return expr
}

// Extreme does not use MIN and MAX, which are missing for uuid.
func (family) Extreme(column, from string, greatest bool) string {
	order := ""
	if greatest {
		order = " DESC"
	}
	return fmt.Sprintf("SELECT %s FROM %s WHERE %s IS NOT NULL ORDER BY %s%s LIMIT 1", column, from, column, column, order)
}

func (family) Overriding() string { return " OVERRIDING SYSTEM VALUE" }

func (family) Hash(expr string, parts int) string {
	return fmt.Sprintf("((hashtext(%s::text)::bigint & 2147483647) %% %d)", expr, parts)
}

// Begin does not rely on the server's default. With REPEATABLE READ, an older attempt would fail instead of finding its
// ledger row taken.
func (family) Begin() string { return "BEGIN ISOLATION LEVEL READ COMMITTED" }

func (family) Guard(key string, shared bool) string {
	function := "pg_advisory_xact_lock"
	if shared {
		function += "_shared"
	}
	return fmt.Sprintf("SELECT %s(hashtext('seikan'), hashtext('%s'))", function, strings.ReplaceAll(key, "'", "''"))
}

func (d family) Upsert(keys, others []string) string {
	return dialect.OnConflict(d, keys, others)
}

// Retype removes a default first, which might not fit the new type.
func (d family) Retype(table string, was, c record.Column, typ string) string {
	column := "ALTER COLUMN " + d.Quote(c.Name)
	keepsType := was.Source == c.Source && was.Native == c.Native && (typ == was.Source || c.Verbatim)
	if keepsType && was.NotNull && !c.NotNull { // a generated column that uses it would forbid TYPE
		return "ALTER TABLE " + table + " " + column + " DROP NOT NULL"
	}
	value := d.Quote(c.Name)
	switch from, to := was.Type.Kind, c.Type.Kind; {
	case from == record.Boolean && to.Numeric(), from.Numeric() && to == record.Boolean:
		value += "::integer" // the only number with a cast
	case from == record.Bytes && to == record.String:
		value = "convert_from(" + value + ", 'UTF8')"
	case from == record.String && to == record.Bytes:
		value = "convert_to(" + value + ", 'UTF8')"
	case from == record.String || lacksCast(from, to):
		value += "::text"
	}
	collated := typ
	if own := was.Native.Collation; own != "" && own == c.Native.Collation && collatable.MatchString(typ) { // TYPE would reset it
		collated += " COLLATE " + own
	}
	steps := []string{fmt.Sprintf("%s TYPE %s USING %s::%s", column, collated, value, typ)}
	// An expression as the default has no cast either.
	if was.Default != nil || (value != d.Quote(c.Name) && (was.Type.Kind != c.Type.Kind || !assignable(was.Source, typ))) {
		steps = []string{column + " DROP DEFAULT", steps[0]}
		if value, ok := dialect.DefaultValue(c, typ); ok && c.Default != nil {
			steps = append(steps, column+" SET DEFAULT "+d.Constant(value, typ))
		}
	}
	if was.NotNull && !c.NotNull {
		steps = append(steps, column+" DROP NOT NULL")
	}
	return "ALTER TABLE " + table + " " + strings.Join(steps, ", ")
}

// collatable matches the types of texts, unless they name a collation.
var collatable = lazyregexp.New(`(?i)^(text|varchar|char|character( varying)?)(\(\d+\))?$`)

// hasTemporalCast reports whether PostgreSQL casts between two kinds of dates and times. It does so only if they have a part in common.
func hasTemporalCast(from, to record.Kind) bool {
	disjoint := from == record.Time || (from == record.Date && to == record.Time)
	return from.Temporal() && to.Temporal() && !disjoint
}

// assignable reports whether PostgreSQL converts a default between two types that the engine reads as text.
func assignable(from, to string) bool {
	base := func(typ string) string { return typeModifier.ReplaceAllString(strings.ToLower(typ), "") }
	from, to = base(from), base(to)
	return from == to || (strings.HasPrefix(from, "json") && strings.HasPrefix(to, "json")) ||
		slices.Contains([]string{"text", "varchar", "character varying", "char", "character", "bpchar"}, to)
}

var typeModifier = lazyregexp.New(`\(.*\)`)

// Session returns the process ID of the server, as pg_terminate_backend takes it.
func (d family) Session(ctx context.Context, conn *sql.Conn) (id string, err error) {
	if dialect.Pipelines(conn) { // no pooler has made up the PID
		err = conn.Raw(func(session any) error {
			id = fmt.Sprint(session.(*pgConn).PID())
			return nil
		})
		return id, err
	}
	const ask = "SELECT pg_backend_pid()"
	return id, dialect.Failed(d, conn.QueryRowContext(ctx, ask).Scan(&id), ask)
}

func (d family) LedgerDDL(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + d.Quote(table) + ` (
  run_id TEXT NOT NULL,
  pipeline INTEGER NOT NULL,
  sink TEXT NOT NULL,
  table_name TEXT NOT NULL,
  replica INTEGER NOT NULL,
  split_id TEXT NOT NULL,
  position_rows BIGINT NOT NULL,
  token BYTEA,
  done INTEGER NOT NULL,
  attempt BIGINT NOT NULL,
  session TEXT,
  written_rows BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (run_id, pipeline, sink, table_name, replica, split_id),
  CONSTRAINT ` + dialect.NewLedgerCheck + ` CHECK (done >= 0)
)`
}

// lacksCast reports whether most types of two kinds have no cast between them.
func lacksCast(from, to record.Kind) bool {
	bothNumeric := from.Numeric() && to.Numeric()
	return from != to && !bothNumeric && !hasTemporalCast(from, to)
}
