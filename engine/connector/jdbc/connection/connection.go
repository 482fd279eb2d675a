package connection

import (
	"context"
	"database/sql"
	"errors"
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
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/sshclient"
)

// ServerDialect returns the dialect of a database on a server.
func ServerDialect(t *jdbcurl.Target) dialect.Dialect {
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

// Config has the connection options.
type Config struct {
	dialect.Endpoint
	User, Password string
	Bridged        bool           // a JDBC driver makes the connections
	job            string         // ID of the job whose JVM has the bridged connections
	Readers        int            // maximum number of connections that read at a time; 0 for any
	Patient        bool           // Open waits for a server that is restarting, see Await
	Pool           *connpool.Pool // shares and reuses connections; if nil, each task opens its own
}

// Parse reads the connection options of a source or, with write, of a sink, and chooses the dialect. It does not connect.
func Parse(job plugin.Job, opts *option.Values, write bool) (Config, dialect.Dialect, error) {
	c := configOf(job, opts, write)
	var err error
	if c.Tunnel, err = sshclient.ParseTunnel(opts, job.Guard); err != nil {
		return c, nil, err
	}
	if isFile := strings.HasPrefix(strings.ToLower(c.URL), sqlite.Scheme); c.Tunnel != nil && (c.Bridged || isFile) {
		return c, nil, opts.Problem(sshclient.TunnelPrefix+sshclient.Host, "", "SSH tunnels need the built-in driver of PostgreSQL or MySQL")
	}
	if c.Bridged {
		c.job = job.ID
		d := generic.New(generic.Options{
			URL:          c.URL,
			Job:          job.ID,
			User:         c.User,
			Password:     c.Password,
			Class:        opts.String("driver"),
			Log:          job.Log,
			Report:       job.Report,
			WideIntegers: !write && opts.Given("decimal_type_narrowing") && !opts.Bool("decimal_type_narrowing"),
		})
		if job.Guard.HasSecrets() && generic.IsEmbedded(c.URL) {
			return c, nil, opts.Problem("url", "connect to a database server",
				"an embedded database is not allowed on a node with seatunnel.seikan.secrets, because its SQL can read any file")
		}
		d.Ignore(opts)
		return c, d, nil
	}
	if err := c.Resolve(); err != nil {
		key := "url"
		if _, given := c.Properties[err.Key]; given {
			key = "properties"
		}
		return c, nil, opts.Problem(key, err.Hint, "%s", err.Text)
	}
	c.AssumeZone(job)
	if c.Target != nil {
		c.Target.OneListTable = !job.Has(release.Feeds)
	}
	if err := c.CheckLogin(); err != nil {
		return c, nil, opts.Problem("url", "", "%v", err)
	}
	d, err := c.dialect(opts)
	if err != nil {
		return c, nil, err
	}
	if driver := opts.String("driver"); c.Target != nil && driver != "" && !c.Target.Product.DriverOf(driver) {
		opts.Ignore("driver", "the URL is for "+string(c.Target.Product))
	}
	if err := c.CheckFiles(d); err != nil {
		return c, nil, opts.Problem("url", "name a file elsewhere", "%v", err)
	}
	d.Ignore(opts)
	return c, d, nil
}

// configOf copies the options without validating them.
func configOf(job plugin.Job, opts *option.Values, write bool) Config {
	c := Config{
		Endpoint: dialect.Endpoint{
			URL:     strings.TrimSpace(opts.String("url")),
			Write:   write,
			Guard:   job.Guard,
			Timeout: time.Duration(opts.Int("connection_check_timeout_sec")) * time.Second,
			Waits:   opts.Given("connection_check_timeout_sec"),
		},
		User:     opts.String("user"),
		Password: opts.String("password"),
		Patient:  job.Started,
		Pool:     job.Connections,
	}
	for _, p := range opts.Map("properties") {
		if c.Properties == nil {
			c.Properties = map[string]string{}
		}
		c.Properties[p.Key] = p.Value
	}
	oracleMode := strings.HasPrefix(c.URL, "jdbc:oceanbase:") && strings.EqualFold(opts.String("compatible_mode"), "oracle")
	c.Bridged = UsesBridge(c.URL) || oracleMode
	return c
}

// CheckFiles asks the Guard about the local files that a connection opens: the database, certificates and keys.
func (c Config) CheckFiles(d dialect.Dialect) error {
	files := []string{d.File(c.Endpoint)}
	if t := c.Target; t != nil {
		files = append(files, t.TLS.CA, t.TLS.Cert, t.TLS.Key)
	}
	for _, file := range slices.DeleteFunc(files, func(file string) bool { return file == "" }) {
		if err := c.Guard.Path("open", file); err != nil {
			return err
		}
	}
	return nil
}

// dialect returns the dialect that the URL and compatible_mode choose.
func (c *Config) dialect(opts *option.Values) (dialect.Dialect, error) {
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
	return ServerDialect(c.Target), nil
}

// OnServer is false for a SQLite file.
func (c Config) OnServer() bool { return c.Target != nil || c.Bridged }

// Elsewhere reports whether a table path names a database that the connection cannot reach.
func (c Config) Elsewhere(d dialect.Dialect, database string) bool {
	return d.Traits().SchemaFirst && database != "" && c.Target != nil && c.Target.Database != "" && database != c.Target.Database
}

// Resolve sets Target from the URL, the properties and the credentials. It leaves Target nil unless the URL is that of a
// server with a built-in dialect.
func (c *Config) Resolve() *jdbcurl.Error {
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
	if c.User != "" {
		target.User, target.Password = c.User, c.Password
	} else if target.Password == "" {
		target.Password = c.Password
	}
	c.Target = target
	return target.ChooseLogin()
}

// CheckLogin refuses a login that would show the node's token to an SSH server.
func (c Config) CheckLogin() error {
	if c.Target == nil || c.Target.IAM == nil {
		return nil
	}
	return c.Tunnel.CheckForTokens()
}

// Check validates the connection options without connecting. It logs a warning for those that are ignored.
func (c Config) Check(d dialect.Dialect, log *slog.Logger) error {
	c.Log = log
	if c.Target != nil && len(c.Target.Unknown) > 0 && log != nil {
		log.Warn("some connection parameters are not used", "parameters", c.Target.Unknown)
	}
	c.WarnOfParameters(log)
	db, err := d.Open(c.Endpoint)
	if err != nil {
		return err
	}
	return db.Close()
}

// WarnOfParameters logs which parameters apply only in part. log may be nil.
func (c Config) WarnOfParameters(log *slog.Logger) {
	if c.Target == nil || log == nil {
		return
	}
	for _, text := range c.Target.Warnings {
		log.Warn(text)
	}
}

// Blame makes a permanent error point to the option that must be changed.
func Blame(opts *option.Values, key string, err error) error {
	if err == nil || !retry.IsPermanent(err) || errors.As(err, new(conf.Diagnostic)) {
		return err
	}
	return opts.Problem(key, "", "%v", err)
}

// Open opens a database and makes one connection. The caller must Release the connection and close the lease.
func Open(ctx context.Context, d dialect.Dialect, c Config) (*Lease, *sql.Conn, error) {
	db, err := c.Lease(ctx, d)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	tested := c.Target != nil && db.Resource.Stats().Idle <= 1 // the session is new, or Wake has just used it
	conn, err := db.Resource.Session(ctx, c.Patient && c.OnServer())
	if err == nil && !tested {
		err = conn.PingContext(ctx)
	}
	if err != nil {
		if conn != nil {
			err = errors.Join(err, Release(conn, false))
		}
		if why := d.Unreachable(c.Endpoint); why != nil {
			err = advice.Errorf("%s: %w", why, advice.Server(err))
		}
		return nil, nil, dialect.NotConnected(d, errors.Join(err, db.Close()), c.Shown())
	}
	return db, conn, nil
}

// NarrowIntegers applies int_type_narrowing = false as the property that means the same, so that no pool is shared with other settings.
func (c *Config) NarrowIntegers(opts *option.Values) {
	switch {
	case c.Target == nil || !c.Target.Product.MySQLProtocol():
		opts.Ignore("int_type_narrowing", "it applies only to MySQL")
	case !opts.Bool("int_type_narrowing"):
		if c.Properties == nil {
			c.Properties = map[string]string{}
		}
		c.Properties["tinyInt1isBit"] = "false"
		c.Target.TinyIsBit = false
	}
}

// ProbeAfter is how long a session may be idle before it is tested. Servers and proxies close idle sessions after a second at the earliest.
const ProbeAfter = 500 * time.Millisecond
