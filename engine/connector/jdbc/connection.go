package jdbc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/bridge"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/generic"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
)

// serverDialect returns the dialect of a database on a server.
func serverDialect(t *jdbcurl.Target) dialect.Dialect {
	if t.Product.MySQLProtocol() {
		return mysql.New(t)
	}
	return postgres.New(t)
}

// UsesBridge reports whether a URL is opened with a JDBC driver, in Java.
func UsesBridge(url string) bool {
	starts := func(prefix string) bool { return strings.HasPrefix(strings.ToLower(url), prefix) }
	if bridge.Forced() && (starts("jdbc:postgresql:") || starts("jdbc:mysql:")) {
		return true
	}
	return generic.Accepts(url) && !starts(sqlite.Scheme) && !slices.ContainsFunc(jdbcurl.Prefixes(), starts)
}

// connection has the connection options.
type connection struct {
	dialect.Endpoint
	user, password string
	bridged        bool           // a JDBC driver makes the connections
	job            string         // whose JVM has them
	readers        int            // maximum number of connections that read at a time; 0 for any
	patient        bool           // see await
	pool           *connpool.Pool // shares and reuses connections; if nil, each task opens its own
}

func connectionOf(job plugin.Job, opts *option.Values, write bool) (connection, dialect.Dialect, error) {
	c := connection{pool: job.Connections, patient: job.Started, user: opts.String("user"), password: opts.String("password"),
		Endpoint: dialect.Endpoint{URL: strings.TrimSpace(opts.String("url")), Write: write,
			Timeout: time.Duration(opts.Int("connection_check_timeout_sec")) * time.Second, Waits: opts.Given("connection_check_timeout_sec")}}
	for _, p := range opts.Map("properties") {
		if c.Properties == nil {
			c.Properties = map[string]string{}
		}
		c.Properties[p.Key] = p.Value
	}
	c.bridged = UsesBridge(c.URL) || strings.HasPrefix(c.URL, "jdbc:oceanbase:") && strings.EqualFold(opts.String("compatible_mode"), "oracle")
	if c.bridged {
		c.job = job.ID
		d := generic.New(generic.Options{URL: c.URL, Job: job.ID, User: c.user, Password: c.password, Class: opts.String("driver"), Log: job.Log,
			WideIntegers: !write && opts.Given("decimal_type_narrowing") && !opts.Bool("decimal_type_narrowing")})
		d.Ignore(opts)
		return c, d, nil
	}
	if err := c.resolve(); err != nil {
		key := "url"
		if _, given := c.Properties[err.Key]; given {
			key = "properties"
		}
		return c, nil, opts.Problem(key, err.Hint, "%s", err.Text)
	}
	d, err := c.dialect(opts)
	if err != nil {
		return c, nil, err
	}
	files := []string{d.File(c.Endpoint)}
	if t := c.Target; t != nil {
		files = append(files, t.TLS.CA, t.TLS.Cert, t.TLS.Key)
		if driver := opts.String("driver"); driver != "" && !t.Product.DriverOf(driver) {
			opts.Ignore("driver", "the URL is for "+string(t.Product))
		}
	}
	for _, file := range files {
		if file == "" {
			continue
		}
		if err := job.Guard.Path("open", file); err != nil {
			return c, nil, opts.Problem("url", "name a file elsewhere", "%v", err)
		}
	}
	d.Ignore(opts)
	return c, d, nil
}

// dialect returns the dialect that the URL and compatible_mode choose.
func (c *connection) dialect(opts *option.Values) (dialect.Dialect, error) {
	if strings.HasPrefix(strings.ToLower(c.URL), sqlite.Scheme) {
		return sqlite.New(), nil
	}
	if c.Target == nil {
		return nil, opts.Problem("url", "jdbc:postgresql://HOST/DATABASE, or the URL that the database's driver takes", "%q is not a JDBC URL", c.Shown())
	}
	if mode := opts.String("compatible_mode"); mode != "" {
		product, err := c.Target.Product.Mode(mode)
		if err != nil {
			return nil, opts.Problem("compatible_mode", "", "%v", err)
		}
		c.Target.Product = product
	}
	return serverDialect(c.Target), nil
}

// onServer is false for a SQLite file.
func (c connection) onServer() bool { return c.Target != nil || c.bridged }

// elsewhere reports whether a table path names a database that the connection cannot reach.
func (c connection) elsewhere(d dialect.Dialect, database string) bool {
	return d.SchemaFirst() && database != "" && c.Target != nil && c.Target.Database != "" && database != c.Target.Database
}

// resolve reads the URL of a database on a server.
func (c *connection) resolve() *jdbcurl.Error {
	target, ok, err := jdbcurl.Parse(c.URL, c.Properties)
	if err != nil {
		var wrong *jdbcurl.Error
		if !errors.As(err, &wrong) {
			wrong = &jdbcurl.Error{Key: "url", Text: err.Error()}
		}
		return wrong
	}
	if !ok {
		return nil
	}
	if c.user != "" {
		target.User, target.Password = c.user, c.password
	} else if target.Password == "" {
		target.Password = c.password
	}
	c.Target = target
	return nil
}

// check validates the connection options without connecting. It logs a warning for those that are ignored.
func (c connection) check(d dialect.Dialect, log *slog.Logger) error {
	c.Log = log
	if c.Target != nil && len(c.Target.Unknown) > 0 && log != nil {
		log.Warn("some connection parameters are not used", "parameters", c.Target.Unknown)
	}
	c.warnOfParameters(log)
	db, err := d.Open(c.Endpoint)
	if err != nil {
		return err
	}
	return db.Close()
}

// warnOfParameters logs which parameters apply only in part. log may be nil.
func (c connection) warnOfParameters(log *slog.Logger) {
	if c.Target == nil || log == nil {
		return
	}
	for _, text := range c.Target.Warnings {
		log.Warn(text)
	}
}

// blame makes a permanent error point to the option that must be changed.
func blame(opts *option.Values, key string, err error) error {
	if err == nil || !retry.IsPermanent(err) || errors.As(err, new(conf.Diagnostic)) {
		return err
	}
	return opts.Problem(key, "", "%v", err)
}

// connect opens a database and makes one connection.
func connect(ctx context.Context, d dialect.Dialect, c connection) (*lease, *sql.Conn, error) {
	db, err := c.lease(ctx, d)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	conn, err := db.Resource.session(ctx, c.patient && c.onServer())
	if err == nil {
		err = conn.PingContext(ctx)
	}
	if err != nil {
		if conn != nil {
			err = errors.Join(err, release(conn, false))
		}
		if why := d.Unreachable(c.Endpoint); why != "" {
			err = fmt.Errorf("%s: %w", why, err)
		}
		return nil, nil, dialect.Annotate(d, errors.Join(err, db.Close()), "", "connecting to %s", c.Shown())
	}
	return db, conn, nil
}
