package postgrescdc

import (
	"context"
	"encoding/binary"
	"strconv"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/postgres"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/record"
)

// session is an ordinary connection beside the log, for what the log does not say.
type session struct {
	db   *database
	conn *pgconn.PgConn
}

func (db *database) session(ctx context.Context) (*session, error) {
	conn, err := postgres.Session(ctx, db.conn.Endpoint, nil)
	return &session{db: db, conn: conn}, err
}

func (s *session) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return s.conn.Close(ctx)
}

// each runs a query with arguments in binary format. formats is that of the results; nil for text. A row is valid during f.
func (s *session) each(ctx context.Context, query string, args [][]byte, oids []uint32, formats []int16, f func(row [][]byte) error) error {
	r := s.conn.ExecParams(ctx, query, args, oids, []int16{1}, formats)
	for r.NextRow() {
		if err := f(r.Values()); err != nil {
			_, _ = r.Close()
			return err
		}
	}
	_, err := r.Close()
	return s.db.conn.Failed(err, query)
}

// texts of one row, for queries without arguments.
func (s *session) row(ctx context.Context, query string, args ...string) (out []string, err error) {
	var raw [][]byte
	for _, a := range args {
		raw = append(raw, []byte(a))
	}
	r := s.conn.ExecParams(ctx, query, raw, nil, nil, nil)
	if r.NextRow() {
		for _, v := range r.Values() {
			out = append(out, string(v))
		}
	}
	_, err = r.Close()
	return out, s.db.conn.Failed(err, query)
}

// column is a column of the log, as the Jdbc source describes it.
type column struct {
	record.Column
	number int    // in pg_attribute; 0 if the table does not have it any more
	oid    uint32 // of the base type, if it is a domain
	sent   uint32 // the type of the values in the log
	text   bool   // the binary format is the text itself
	// computed says that there is a default, but nothing tells which values it gave to old rows, if any.
	computed bool
}

// describe looks up the columns of a relation. The log has neither defaults nor comments, and a column that is added may give the old
// rows a value (attmissingval), which the log does not say either.
func (s *session) describe(ctx context.Context, id uint32, columns []relationColumn) ([]column, error) {
	// A column that has another name by now is found by its place: columns are in the order of their numbers.
	ask := `WITH live AS (SELECT attname, attnum, attnotnull, attmissingval::text AS value, atthasdef, row_number() OVER (ORDER BY attnum) AS place, count(*) OVER () AS total
  FROM pg_attribute WHERE attrelid = $4::oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
SELECT format_type(base.type, base.modifier), base.type, base.modifier,
  coalesce(s.proname IN ('textsend', 'varcharsend', 'bpcharsend', 'namesend', 'enum_send', 'json_send', 'xml_send'), false),
  coalesce(a.attnum, 0), coalesce(a.attnotnull, false), (a.value::text[])[1], coalesce(col_description($4::oid, a.attnum), ''), coalesce(a.atthasdef, false)
FROM unnest($1::oid[], $2::int[], $3::text[]) WITH ORDINALITY c(type, modifier, name, n)` + postgres.BaseType("c.type", "c.modifier") + `
LEFT JOIN pg_type b ON b.oid = base.type LEFT JOIN pg_proc s ON s.oid = b.typsend
LEFT JOIN live a ON a.attname = c.name OR a.place = c.n AND a.total = cardinality($1::oid[]) AND c.name NOT IN (SELECT attname FROM live) AND a.attname <> ALL ($3::text[]) ORDER BY c.n`
	var types, modifiers, names []string
	for _, c := range columns {
		types, modifiers = append(types, strconv.FormatUint(uint64(c.oid), 10)), append(modifiers, strconv.Itoa(int(c.modifier)))
		names = append(names, `"`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(c.name)+`"`)
	}
	var args [][]byte
	for _, list := range [][]string{types, modifiers, names} {
		args = append(args, []byte("{"+strings.Join(list, ",")+"}"))
	}
	r := s.conn.ExecParams(ctx, ask, append(args, strconv.AppendUint(nil, uint64(id), 10)), nil, nil, []int16{0, 1, 1, 0, 0, 0, 0, 0, 0})
	out := make([]column, 0, len(columns))
	for r.NextRow() {
		v := r.Values()
		c := column{sent: columns[len(out)].oid, oid: binary.BigEndian.Uint32(v[1]), text: string(v[3]) == "t"}
		c.Name, c.Source, c.NotNull, c.Comment = columns[len(out)].name, string(v[0]), string(v[5]) == "t", string(v[7])
		c.Type, c.Length = postgres.Type(c.oid, int32(binary.BigEndian.Uint32(v[2])))
		if c.number, _ = strconv.Atoi(string(v[4])); v[6] != nil {
			c.Default = string(v[6])
		}
		c.computed = string(v[8]) == "t" && v[6] == nil
		out = append(out, c)
	}
	_, err := r.Close()
	return out, s.db.conn.Failed(err, ask)
}
