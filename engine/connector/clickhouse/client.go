package clickhouse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

const configKey = "clickhouse.config"

// responseTimeout is how long a request may take without a response. Mutations and aggregations answer only at their end.
const responseTimeout = time.Hour

var (
	literal     = warehouse.Literal
	nameEscapes = strings.NewReplacer(`\`, `\\`, "`", "\\`")
	tsvEscapes  = strings.NewReplacer(`\\`, `\`, `\t`, "\t", `\n`, "\n", `\r`, "\r", `\'`, "'", `\0`, "\x00", `\b`, "\b", `\f`, "\f")
)

// client sends queries to one of several hosts.
type client struct {
	http     *http.Client
	hosts    []*url.URL
	current  atomic.Int64 // grows after each connection failure
	pinned   atomic.Bool  // only the first host has the tables
	login    string
	log      *slog.Logger
	database string // for unqualified names; "" for the user's default
	zone     string // server_time_zone
	config   url.Values
	// maxPartitions is the default of max_partitions_per_insert_block, or "".
	maxPartitions string

	mu       sync.Mutex
	settings url.Values // those of config that the server knows; nil until it has been asked
}

func newClient(job plugin.Job, opts *option.Values) (*client, error) {
	config, err := endpoint.TLS(job, opts)
	if err != nil {
		return nil, err
	}
	c := &client{http: endpoint.NewClient(config, endpoint.ConnectTimeout, 0), log: cmp.Or(job.Log, slog.Default()), config: url.Values{}, login: endpoint.BasicAuth(opts.String("username"), opts.String("password"))}
	transport := c.http.Transport.(*http.Transport)
	transport.DisableCompression = true
	transport.ResponseHeaderTimeout = responseTimeout
	transport.IdleConnTimeout = 2 * time.Second // old servers close after 3 s
	if opts.Given("server_time_zone") {
		c.zone = opts.String("server_time_zone")
		if _, err := time.LoadLocation(c.zone); err != nil {
			return nil, opts.Problem("server_time_zone", "Asia/Shanghai", "%v", err)
		}
	}
	scheme := "http://"
	for _, p := range opts.Properties(configKey) {
		switch {
		case p.Key == "custom_settings" || p.Key == "custom_http_params":
			for setting := range strings.SplitSeq(p.Value, ",") {
				key, value, _ := strings.Cut(strings.TrimSpace(setting), "=")
				c.config.Set(key, value)
			}
		case p.Key != "ssl":
			c.config.Set(p.Key, p.Value)
		case !strings.EqualFold(p.Value, "false"):
			scheme = "https://"
		}
	}
	for host := range strings.SplitSeq(opts.String("host"), ",") {
		host = strings.TrimSpace(host)
		if !strings.Contains(host, "://") {
			host = scheme + host
		}
		u, err := endpoint.ParseURL(host)
		if err != nil || u.User != nil || u.RawQuery != "" {
			return nil, opts.Problem("host", "", "expected host:port or https://host:port")
		}
		u.Host = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "8123", "https": "8443"}[u.Scheme]))
		c.hosts = append(c.hosts, u)
	}
	return c, nil
}

func (c *client) Address() string { return c.hosts[0].Host }

// ServerID implements warehouse.Identifier. A clone has the same UUID, but another host or port.
func (c *client) ServerID(ctx context.Context) string {
	rows, _ := c.Query(ctx, "SELECT serverUUID(), hostName(), tcpPort()") // the job reports an outage
	return strings.Join(slices.Concat(rows...), " ")
}

func (*client) Quote(name string) string { return quote(name) }

func quote(name string) string { return "`" + nameEscapes.Replace(name) + "`" }

func (c *client) table(path record.TablePath) string {
	return c.Quote(path.Database) + "." + c.Quote(path.Table)
}

// serverError is an exception of ClickHouse.
type serverError struct {
	code int
	text string
}

func (e *serverError) Error() string { return e.text }

// Parts implements advice.Structured.
func (e *serverError) Parts() *advice.Message { return advice.Server(e.text) }

// IsAboutSetup implements advice.SetupError.
func (e *serverError) IsAboutSetup() bool { return slices.Contains(setupCodes, e.code) }

// CauseFacts implements cause.Carrier.
func (e *serverError) CauseFacts() cause.Facts { return cause.Facts{Code: causes[e.code]} }

var causes = map[int]cause.Code{
	192: cause.LoginRejected, 193: cause.LoginRejected, 194: cause.LoginRejected, 516: cause.LoginRejected,
	497: cause.PermissionDenied, 60: cause.TableMissing,
}

// setupCodes are those of a missing table or database, an unknown setting, read-only mode, logins, a full disk and privileges.
var setupCodes = []int{60, 81, 115, 164, 192, 193, 194, 195, 242, 243, 291, 497, 516}

const (
	codeSyntax     = 62
	codeConstraint = 469
)

// transientCodes are timeouts, overload, shutdown, and failures of the network, of replicas and of Keeper.
var transientCodes = []int{3, 32, 33, 159, 202, 203, 209, 210, 225, 236, 241, 242, 243, 244, 252, 279, 285, 286, 319, 394, 425, 439, 473, 499, 517, 745, 999, 1000}

var exceptionText = lazyregexp.New(`(?s)Code: (\d+)[.,] (.*?)(?: \(version |\z)`)

// exception returns the exception in a response, or nil.
func exception(body []byte) error {
	m := exceptionText.FindSubmatch(body)
	if m == nil {
		return nil
	}
	e := &serverError{text: fmt.Sprintf("%.1000s", strings.Join(strings.Fields(strings.TrimPrefix(string(m[2]), "DB::Exception: ")), " "))}
	e.code, _ = strconv.Atoi(string(m[1]))
	if slices.Contains(transientCodes, e.code) && !strings.Contains(e.text, "Too many partitions") {
		return e
	}
	return retry.Permanent(e)
}

func codeOf(err error) int {
	if e, ok := errors.AsType[*serverError](err); ok {
		return e.code
	}
	return 0
}

// post sends the concatenation of body. The caller closes the result.
func (c *client) post(ctx context.Context, parameters url.Values, body ...[]byte) (io.ReadCloser, error) {
	turn := c.current.Load()
	u := *c.hosts[turn%int64(len(c.hosts))]
	if c.pinned.Load() {
		u = *c.hosts[0]
	}
	id := uuid.NewString()
	identified := url.Values{"query_id": {id}}
	maps.Copy(identified, parameters)
	request, err := c.request(ctx, u, identified, body...)
	if err != nil {
		return nil, err
	}
	response, err := c.send(request)
	if err == nil {
		return &result{ReadCloser: response, kill: func() { c.kill(u, id) }}, nil
	}
	if errors.As(err, new(unansweredError)) {
		c.current.CompareAndSwap(turn, turn+1)
	}
	if ctx.Err() != nil {
		c.kill(u, id)
	}
	return nil, err
}

func (c *client) request(ctx context.Context, u url.URL, parameters url.Values, body ...[]byte) (*http.Request, error) {
	u.RawQuery = parameters.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), new(net.Buffers(slices.Clone(body))))
	if err != nil {
		return nil, err
	}
	request.ContentLength = int64(sizeOf(body))
	request.Header.Set("Authorization", c.login)
	return request, nil
}

// unansweredError is the error of a request without a response.
type unansweredError struct{ error }

func (e unansweredError) Unwrap() error { return e.error }

// send returns the body of a successful response.
func (c *client) send(request *http.Request) (io.ReadCloser, error) {
	u := request.URL
	response, err := c.http.Do(request)
	if err != nil {
		return nil, unansweredError{advice.AboutSetup(endpoint.Classify(fmt.Errorf("%s: %w", u.Host, errors.Unwrap(err))))}
	}
	if response.StatusCode == http.StatusOK && response.Header.Get("X-ClickHouse-Query-Id") != "" && response.Header.Get("X-ClickHouse-Exception-Code") == "" {
		return response.Body, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4<<20)) // the status is enough
	err = advice.Errorf("%s: unexpected response %s %.200q; host must be the HTTP interface of ClickHouse",
		advice.Plain(u.Host), advice.Plain(response.Status), advice.Server(text))
	if response.StatusCode < 500 && response.StatusCode != http.StatusTooManyRequests {
		err = retry.Permanent(err)
	}
	return nil, cmp.Or(exception(text), err)
}

// clientTuning has the options of the Java client that cannot change a result.
var clientTuning = strings.Fields(`async buffer_size client_name compress compress_algorithm compress_level connect_timeout
	connection_request_timeout connection_timeout connection_ttl dataTransferTimeout decompress decompress_algorithm decompress_level
	failover health_check_interval http_connection_provider http_keep_alive keepAliveTimeout load_balancing_policy max_buffer_size
	max_open_connections max_queued_buffers max_queued_requests max_threads_per_client read_buffer_size retry socket_keepalive
	socket_rcvbuf socket_sndbuf socket_tcp_nodelay socket_timeout write_buffer_size`)

// knownSettings leaves out the options of SeaTunnel's Java client, which the server would refuse.
func (c *client) knownSettings(ctx context.Context) (url.Values, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.settings == nil && len(c.config) > 0 {
		names, err := readAll(c.post(ctx, nil, []byte("SELECT name FROM system.settings FORMAT TabSeparated")))
		if err != nil {
			return nil, err
		}
		c.settings = maps.Clone(c.config)
		for key := range c.config {
			if !slices.Contains(strings.Fields(string(names)), key) {
				delete(c.settings, key)
				if !slices.Contains(clientTuning, key) {
					c.log.Warn(configKey+" has a key that is not a setting of the server; it is ignored", "key", key)
				}
			}
		}
	}
	return c.settings, nil
}

// open runs a statement with pairs of settings, followed by its data. It tries each host that refuses the connection.
func (c *client) open(ctx context.Context, sql string, settings []string, data ...[]byte) (body io.ReadCloser, err error) {
	for range c.hosts {
		var known url.Values
		if known, err = c.knownSettings(ctx); err == nil {
			parameters := url.Values{}
			maps.Copy(parameters, known)
			if c.database != "" {
				parameters.Set("database", c.database)
			}
			for pair := range slices.Chunk(settings, 2) {
				parameters.Set(pair[0], pair[1])
			}
			body, err = c.post(ctx, parameters, append([][]byte{[]byte(sql + "\n")}, data...)...)
		}
		if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "dial" {
			break
		}
	}
	return body, err
}

func readAll(body io.ReadCloser, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(body)
}

// exec is open for a response that the server sends only when the outcome is known.
func (c *client) exec(ctx context.Context, sql string, settings []string, data ...[]byte) ([]byte, error) {
	return readAll(c.open(ctx, sql, append(slices.Clip(settings), "wait_end_of_query", "1"), data...))
}

func (c *client) Query(ctx context.Context, sql string) (rows [][]string, _ error) {
	text, err := c.exec(ctx, sql, nil)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i := range fields {
			fields[i] = tsvEscapes.Replace(fields[i])
		}
		rows = append(rows, fields)
	}
	return rows, nil
}

// number runs a query whose result is one integer.
func (c *client) number(ctx context.Context, sql string, settings ...string) (uint64, error) {
	text, err := c.exec(ctx, sql, settings)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
}

// insert writes data synchronously and as one block. A table that deduplicates ignores a token that it has seen.
func (c *client) insert(ctx context.Context, sql, token string, settings []string, data ...[]byte) error {
	settings = append(slices.Clip(settings), "insert_deduplication_token", token, "insert_deduplicate", "1",
		"async_insert", "0", "insert_distributed_sync", "1", "min_insert_block_size_rows", "1048449", "min_insert_block_size_bytes", "268402944",
		"max_partitions_per_insert_block", cmp.Or(c.config.Get("max_partitions_per_insert_block"), c.maxPartitions, "1000"))
	_, err := c.exec(ctx, sql, settings, data...)
	return err
}
