package postgres

import (
	"bufio"
	"context"
	"database/sql/driver"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cleanup"
	"seikan/engine/plugin/endpoint"
)

// pgConnector makes connections for database/sql. Arguments and results are texts, which the server converts itself, so
// any value can go into a column of any type. Statements have no name on the server and work behind PgBouncer.
type pgConnector struct {
	config   *pgconn.Config
	target   *jdbcurl.Target
	settings string // statements that set up a session
	bouncer  bool   // there may be a PgBouncer in between
	verbatim bool   // the texts come from PostgreSQL and go to PostgreSQL
}

// pgReadSize is how much is read from the network at once. By itself, pgconn makes a system call for each 8 KB of a result.
const pgReadSize = 128 << 10

func (c pgConnector) Connect(ctx context.Context) (driver.Conn, error) {
	password, err := dialect.PasswordOf(ctx, c.target)
	if err != nil {
		return nil, err
	}
	config := c.config.Copy()
	config.Password = password
	config.DialFunc = c.dial
	var gate *MessageGate // of the last address that was tried
	var input *timedReader
	config.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
		input = &timedReader{Reader: r}
		gate = &MessageGate{in: bufio.NewReaderSize(input, pgReadSize)}
		return pgproto3.NewFrontend(gate, w)
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err != nil {
		err = pgConnectError{err}
		if pgCode(err) == "28000" { // by pg_hba.conf; a wrong password has another code
			err = c.target.RefusedHost(err)
		}
		if strings.HasPrefix(pgCode(err), "28") { // invalid authorization
			return nil, c.target.Rejected(err)
		}
		if dialect.WrongCertificate(err) || (len(c.config.Fallbacks) == 0 && strings.Contains(err.Error(), "server refused TLS connection")) {
			err = dialect.SetupError{Err: err}
		}
		return nil, err
	}
	conn.CustomData()[gateKey] = gate
	out := &pgConn{PgConn: conn, input: input, builtIn: map[string]bool{}}
	settings := c.settings
	if c.verbatim && conn.ParameterStatus("server_encoding") == "SQL_ASCII" { // its texts are bytes of any encoding
		settings += "; SET client_encoding = 'SQL_ASCII'"
	}
	if err := out.setUp(ctx, settings, c.bouncer); err != nil {
		return nil, errors.Join(err, out.Close())
	}
	return out, nil
}

func (c pgConnector) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := c.config.DialFunc(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return endpoint.Coalesce(conn), nil
}

// pgConnectError has the text of its error in one line: the answer of the server, if there was one. pgconn gives each address a line,
// and two if it has tried to connect without encryption, too.
type pgConnectError struct{ error }

func (e pgConnectError) Unwrap() error { return e.error }

func (e pgConnectError) Error() string {
	if answer, ok := errors.AsType[*pgconn.PgError](e.error); ok {
		return answer.Error()
	}
	var lines []string
	for line := range strings.Lines(e.error.Error()) {
		line = strings.TrimSpace(line)
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, " ")
}

func (c pgConnector) Driver() driver.Driver { return pgDriver{} }

type pgDriver struct{}

func (pgDriver) Open(string) (driver.Conn, error) {
	return nil, errors.New("PostgreSQL is opened by its connector")
}

type pgConn struct {
	*pgconn.PgConn
	temporary bool            // there may be temporary tables
	kept      map[string]bool // temporary tables that outlast their transaction, see pgTable.stage
	used      []string        // temporary tables that may have rows of this transaction; tables with one target share them
	local     string          // settings for each transaction, see setUp; empty if the session has them
	entered   bool
	builtIn   map[string]bool // see server.findNative

	input    *timedReader
	direct   bool         // the server is PostgreSQL itself, without a pooler
	pipeline *pipeline    // nil outside dialect.Pipelined
	joined   *joinedQuery // see server.JoinFor; may be nil
}

var errLost = errors.New("the connection to PostgreSQL is closed")

// Close does not wait for the cancel request that pgconn sends in the background when the context of a statement ends.
func (c *pgConn) Close() error {
	defer cleanup.Await(c.CleanupDone())
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return c.PgConn.Close(ctx)
}

func (c *pgConn) Begin() (driver.Tx, error) { return nil, errors.New("transactions begin with BEGIN") }

// ResetSession implements driver.SessionResetter.
func (c *pgConn) ResetSession(ctx context.Context) error {
	//lint:ignore SA1019 Ping would take a round trip each time
	if !c.IsValid() || c.CheckConn() != nil {
		return driver.ErrBadConn
	}
	if c.temporary && c.local == "" {
		if _, err := c.Exec(ctx, "DISCARD TEMP").ReadAll(); err != nil {
			return driver.ErrBadConn
		}
		c.temporary, c.kept = false, nil
	}
	return nil
}

// IsValid implements driver.Validator.
func (c *pgConn) IsValid() bool { return !c.IsClosed() && c.TxStatus() == 'I' }

// ExecContext runs a statement. Without arguments, it may be several.
func (c *pgConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	c.temporary = c.temporary || strings.HasPrefix(query, "CREATE TEMPORARY")
	mayBeSeveral := len(args) == 0 && strings.Contains(query, ";")
	if c.pipeline != nil && !mayBeSeveral {
		return c.execInPipeline(query, args)
	}
	if err := c.ready(); err != nil {
		return nil, err
	}
	c.forgetUsed()
	if c.joined != nil && query == "COMMIT" {
		c.joined = nil
		if c.TxStatus() == 'I' { // it was sent with the query
			return driver.RowsAffected(0), nil
		}
	}
	if len(args) == 0 {
		results, err := c.Exec(ctx, c.withSettings(query)).ReadAll()
		if err != nil || len(results) == 0 {
			return driver.RowsAffected(0), err
		}
		return driver.RowsAffected(results[len(results)-1].CommandTag.RowsAffected()), nil
	}
	values, formats, err := pgArguments(args)
	if err != nil {
		return nil, err
	}
	if err := c.enter(ctx); err != nil {
		return nil, err
	}
	tag, err := pgResult{c.ExecParams(ctx, query, values, nil, formats, nil), c}.Close()
	return driver.RowsAffected(tag.RowsAffected()), err
}

// forgetUsed must precede a statement that may begin a transaction.
func (c *pgConn) forgetUsed() {
	if c.TxStatus() == 'I' {
		c.used = c.used[:0]
	}
}

// QueryContext implements driver.QueryerContext.
func (c *pgConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if c.pipeline != nil {
		return c.queryInPipeline(query, args)
	}
	if c.IsClosed() {
		return nil, errLost
	}
	values, formats, err := pgArguments(args)
	if err != nil {
		return nil, err
	}
	if err := c.enter(ctx); err != nil {
		return nil, err
	}
	result := pgResult{c.ExecParams(ctx, query, values, nil, formats, nil), c}
	rows := &pgRows{reader: result, fields: slices.Clone(result.FieldDescriptions())}
	if len(rows.fields) == 0 { // it failed, or returns nothing
		if _, err := rows.reader.Close(); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (c *pgConn) Prepare(query string) (driver.Stmt, error) { return pgStatement{c, query}, nil }

type pgStatement struct {
	c     *pgConn
	query string
}

func (pgStatement) Close() error  { return nil }
func (pgStatement) NumInput() int { return -1 }

func (pgStatement) Exec([]driver.Value) (driver.Result, error) {
	return nil, errors.New("use ExecContext")
}

func (pgStatement) Query([]driver.Value) (driver.Rows, error) {
	return nil, errors.New("use QueryContext")
}

func (s pgStatement) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.c.ExecContext(ctx, s.query, args)
}

func (s pgStatement) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.c.QueryContext(ctx, s.query, args)
}

// pgArguments returns the arguments as texts, and bytes as they are, in the binary format.
func pgArguments(args []driver.NamedValue) (values [][]byte, formats []int16, err error) {
	values = make([][]byte, len(args))
	formats = make([]int16, len(args))
	for i, a := range args {
		switch x := a.Value.(type) {
		case nil:
		case string:
			values[i] = []byte(x)
		case []byte:
			if x != nil {
				values[i], formats[i] = x, 1
			}
		case int64:
			values[i] = strconv.AppendInt(nil, x, 10)
		case float64:
			values[i] = strconv.AppendFloat(nil, x, 'g', -1, 64)
		case bool:
			values[i] = strconv.AppendBool(nil, x)
		case time.Time:
			values[i] = x.AppendFormat(nil, time.RFC3339Nano)
		default:
			return nil, nil, fmt.Errorf("argument %d is a %T", i+1, a.Value)
		}
	}
	return values, formats, nil
}

// pgRows are the rows of a query.
type pgRows struct {
	reader resultReader
	fields []pgconn.FieldDescription
}

func (r *pgRows) Columns() []string {
	out := make([]string, len(r.fields))
	for i, f := range r.fields {
		out[i] = f.Name
	}
	return out
}

func (r *pgRows) Close() error {
	_, err := r.reader.Close()
	return err
}

func (r *pgRows) Next(dest []driver.Value) error {
	if !r.reader.NextRow() {
		if err := r.Close(); err != nil {
			return err
		}
		return io.EOF
	}
	for i, v := range r.reader.Values() {
		var err error
		if dest[i], err = pgValue(r.fields[i].DataTypeOID, v); err != nil {
			return advice.Errorf("column %s: %w", advice.Column(r.fields[i].Name), err)
		}
	}
	return nil
}

// Object IDs of types, see pg_type.dat.
const (
	pgBool    = 16
	pgBytea   = 17
	pgInt8    = 20
	pgInt2    = 21
	pgInt4    = 23
	pgOID     = 26
	pgFloat4  = 700
	pgFloat8  = 701
	pgChar    = 1042
	pgVarchar = 1043
	pgUUID    = 2950
)

// pgValue converts a text from the server. Types without a Go type of the same precision stay texts.
func pgValue(oid uint32, text []byte) (driver.Value, error) {
	if text == nil {
		return nil, nil
	}
	switch oid {
	case pgBool:
		return string(text) == "t", nil
	case pgInt2, pgInt4, pgInt8, pgOID:
		return strconv.ParseInt(string(text), 10, 64)
	case pgFloat4:
		return strconv.ParseFloat(string(text), 32)
	case pgFloat8:
		return strconv.ParseFloat(string(text), 64)
	case pgBytea:
		if len(text) < 2 || text[0] != '\\' || text[1] != 'x' {
			return nil, errors.New("the server does not send bytes as hexadecimal digits; remove bytea_output from the connection's options")
		}
		out := make([]byte, (len(text)-2)/2)
		_, err := hex.Decode(out, text[2:])
		return out, err
	}
	return string(text), nil
}
