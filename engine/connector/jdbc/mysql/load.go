package mysql

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// mysqlLoad inserts rows by LOAD DATA LOCAL, which costs the server much less than INSERT. But instead of refusing a row, it changes
// the row or leaves it out, such as one whose key exists, and only counts that as a warning. So with the first warning, everything is
// undone and written as usual.
type mysqlLoad struct {
	statement string
	name      string // of the data; the driver sends nothing else, whatever a server asks for
	fields    []Literal
	types     []record.Type // of the fields
	strikes   int
}

const (
	loadRows    = 1000 // fewer are not worth two more round trips
	loadStrikes = 3    // the rows of a table that causes more warnings are no longer tried in this way
)

// mysqlLoads has the types whose texts mean the same in LOAD DATA and in INSERT.
var mysqlLoads = map[record.Kind][]string{
	record.String:  {"char", "varchar", "tinytext", "text", "mediumtext", "longtext"},
	record.Boolean: {"tinyint", "smallint", "int", "bigint"},
	record.TinyInt: mysqlNumbers, record.SmallInt: mysqlNumbers, record.Int: mysqlNumbers, record.BigInt: mysqlNumbers,
	record.Decimal: mysqlNumbers, record.Float: mysqlNumbers, record.Double: mysqlNumbers,
	record.Date: {"date"}, record.Time: {"time"}, record.Timestamp: {"datetime", "timestamp"}, record.TimestampTZ: {"datetime", "timestamp"},
}

var mysqlNumbers = []string{"tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double"}

// loader returns nil if the table needs INSERT.
func (d family) loader(ctx context.Context, conn *sql.Conn, s *dialect.Target, columns []int) (*mysqlLoad, error) {
	info, err := d.Describe(ctx, conn, s.Path)
	if err != nil || info == nil {
		return nil, err
	}
	l := &mysqlLoad{name: "seikan-" + rand.Text()}
	for _, c := range columns {
		in := s.Input.Columns[c]
		i := slices.IndexFunc(info.Schema.Columns, func(t record.Column) bool { return d.SameName(t.Name, s.Columns[c]) })
		if i < 0 || compactUUIDOf(s, c) != nil {
			return nil, nil
		}
		typ := info.Schema.Columns[i].Source
		if end := strings.IndexAny(typ, "( "); end >= 0 {
			typ = typ[:end]
		}
		if !slices.Contains(mysqlLoads[in.Type.Kind], typ) && !(textForm(in) && parseType(in.Source).kind == typ) && !(in.Numeral != nil && typ == "decimal") {
			return nil, nil
		}
		field, err := d.field(in.Type)
		if err != nil {
			return nil, err
		}
		l.fields = append(l.fields, field)
		l.types = append(l.types, in.Type)
	}
	// Some clusters commit in the middle of it.
	const ask = "SHOW VARIABLES LIKE 'wsrep_load_data_splitting'"
	var name, splits string
	if err := conn.QueryRowContext(ctx, ask).Scan(&name, &splits); err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, dialect.Failed(d, err, ask)
	}
	if splits == "ON" {
		return nil, nil
	}
	l.statement = fmt.Sprintf("LOAD DATA LOCAL INFILE 'Reader::%s' INTO TABLE %s CHARACTER SET utf8mb4 FIELDS TERMINATED BY 0x09 ESCAPED BY 0x5C LINES TERMINATED BY 0x0A (%s)",
		l.name, d.Table(s.Path), strings.Join(dialect.QuoteAll(d, s.Names(columns)), ", "))
	return l, nil
}

// field returns the function that prints a value for LOAD DATA.
func (d family) field(t record.Type) (Literal, error) {
	switch t.Kind {
	case record.String:
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
			text := col.(*array.String).Value(row)
			from := 0
			for i := range len(text) {
				if c := text[i]; c == '\t' || c == '\n' || c == '\\' {
					dst = append(append(dst, text[from:i]...), '\\')
					from = i
				}
			}
			return append(dst, text[from:]...), nil
		}, nil
	case record.Date, record.Time, record.Timestamp, record.TimestampTZ:
		print := d.printer(t)
		return func(dst []byte, col arrow.Array, row int) ([]byte, error) { return print(dst, col, row), nil }, nil
	}
	return d.Literal(t, true)
}

// Put reports whether all rows are in the table. If not, none is. The savepoint seikan_bulk is just before them.
func (l *mysqlLoad) Put(ctx context.Context, t *mysqlTable, rows []dialect.Piece) (done bool, err error) {
	data := &mysqlData{l: l, columns: t.columns, rows: rows}
	mysql.RegisterReaderHandler(l.name, func() io.Reader {
		data.began = true
		return data
	})
	defer mysql.DeregisterReaderHandler(l.name)
	var written, warnings int64
	err = t.conn.Raw(func(c any) error {
		result, err := c.(driver.ExecerContext).ExecContext(ctx, l.statement, nil)
		if err != nil {
			return err
		}
		written, err = result.RowsAffected()
		return err
	})
	if err == nil {
		const ask = "SELECT @@warning_count"
		if err = t.conn.QueryRowContext(ctx, ask).Scan(&warnings); err != nil {
			return false, dialect.Failed(t.d, err, ask)
		}
		if warnings == 0 && written == int64(dialect.CountRows(rows)) {
			return true, nil
		}
	}
	l.strikes++
	switch {
	case err == nil || data.err != nil: // the data is not what the table takes
	case !errors.As(err, new(*mysql.MySQLError)):
		return false, dialect.Failed(t.d, err, l.statement)
	default:
		switch t.d.Classify(err) {
		case dialect.Permanent: // most servers of MySQL do not allow it
			l.strikes = loadStrikes
		case dialect.RejectedRow:
		default:
			return false, dialect.Failed(t.d, err, l.statement)
		}
	}
	if data.began {
		if err := t.checkRepeatable(ctx, l.refusal(ctx, t, cmp.Or(data.err, err))); err != nil {
			return false, err
		}
	}
	return false, t.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_bulk")
}

// refusal returns why a load has failed: its error, or else its first warning.
func (l *mysqlLoad) refusal(ctx context.Context, t *mysqlTable, err error) error {
	if err != nil {
		return err
	}
	var level, code string
	message := "no reason is given"
	_ = t.conn.QueryRowContext(ctx, "SHOW WARNINGS LIMIT 1").Scan(&level, &code, &message) // there may be none
	return advice.Errorf("the server has changed or skipped a row: %s", advice.Value(message))
}

// mysqlData is the data of a LOAD DATA, which it makes as the driver takes it.
type mysqlData struct {
	l       *mysqlLoad
	columns []int
	rows    []dialect.Piece
	bound   []loadColumn // of the first piece
	row     int
	began   bool // the server has asked for it
	buf     []byte
	sent    int
	err     error // a value that MySQL does not have
}

// loadColumn is a column of a batch.
type loadColumn struct {
	values arrow.Array
	nulls  bool
	plain  func(dst []byte, row int) []byte // a faster form of its field, if the values are loaded as their usual texts; or nil
}

func bindColumn(t record.Type, values arrow.Array) loadColumn {
	c := loadColumn{values: values, nulls: values.NullN() > 0}
	switch t.Kind {
	case record.String:
		if values.Len() == 0 || needsEscapes(values.(*array.String).ValueBytes()) {
			return c
		}
	case record.Int, record.BigInt, record.Decimal, record.Date, record.Timestamp:
	default:
		return c
	}
	c.plain = textvalue.Bind(t, textvalue.Options{DateTime: textvalue.DateTimeDashShort}, values)
	return c
}

func needsEscapes(texts []byte) bool {
	return bytes.IndexByte(texts, '\t') >= 0 || bytes.IndexByte(texts, '\n') >= 0 || bytes.IndexByte(texts, '\\') >= 0
}

// Read implements io.Reader.
func (r *mysqlData) Read(p []byte) (int, error) {
	if r.sent == len(r.buf) {
		r.buf, r.sent = r.buf[:0], 0
		for len(r.buf) < len(p) && len(r.rows) > 0 {
			if r.err = r.print(); r.err != nil {
				return 0, r.err
			}
		}
		if len(r.buf) == 0 {
			return 0, io.EOF
		}
	}
	n := copy(p, r.buf[r.sent:])
	r.sent += n
	return n, nil
}

// print appends the next row.
func (r *mysqlData) print() (err error) {
	part := r.rows[0]
	if r.row == 0 {
		r.bound = r.bound[:0]
		for i, c := range r.columns {
			r.bound = append(r.bound, bindColumn(r.l.types[i], part.Batch.Data.Column(c)))
		}
	}
	row, buf := part.Rows[r.row], r.buf
	for i := range r.bound {
		if i > 0 {
			buf = append(buf, '\t')
		}
		switch c := &r.bound[i]; {
		case c.nulls && c.values.IsNull(row):
			buf = append(buf, `\N`...)
		case c.plain != nil:
			buf = c.plain(buf, row)
		default:
			if buf, err = r.l.fields[i](buf, c.values, row); err != nil {
				return err
			}
		}
	}
	r.buf = append(buf, '\n')
	r.row++
	if r.row == len(part.Rows) {
		r.rows, r.row = r.rows[1:], 0
	}
	return nil
}
