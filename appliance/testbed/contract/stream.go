package contract

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/pymongo"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/plugin"
)

// Origin is a database with a log of changes.
type Origin struct {
	// Columns are the columns of meaning.go that it has, and id, with their types.
	Columns map[string]string
	// Undeclared are the columns whose meaning its types do not give, so that the target may store them in any type.
	Undeclared []string

	create func(table string) error
	put    func(table, key string, row int) error // inserts or updates
	remove func(table, key string) error
}

// FromPostgreSQL returns the Origin for a database of PostgreSQL.
func FromPostgreSQL(sql SQL) *Origin {
	return fromSQL(sql, "ON CONFLICT (id) DO UPDATE SET", map[string]string{"id": "uuid", "m_decimal": "numeric(12,2)",
		"m_int64": "bigint", "m_date": "date", "m_local": "timestamp(3)", "m_micro": "timestamp", "m_instant": "timestamptz",
		"m_uuid": "uuid", "m_json": "jsonb", "m_array": "bigint[]"})
}

// FromMySQL returns the Origin for a database of MySQL.
func FromMySQL(sql SQL) *Origin {
	o := fromSQL(sql, "ON DUPLICATE KEY UPDATE", map[string]string{"id": "char(36)", "m_decimal": "decimal(12,2)",
		"m_int64": "bigint", "m_date": "date", "m_local": "datetime(3)", "m_micro": "datetime(6)",
		"m_instant": "timestamp(3) NULL", "m_json": "json"})
	o.Undeclared = []string{"id"}
	return o
}

func fromSQL(sql SQL, onConflict string, columns map[string]string) *Origin {
	run := func(format string, args ...any) error {
		_, err := sql(fmt.Sprintf(format, args...))
		return err
	}
	o := &Origin{Columns: columns}
	o.create = func(table string) error {
		definition := "id " + o.Columns["id"] + " PRIMARY KEY"
		for _, k := range o.kinds() {
			definition += ", " + k.column + " " + o.Columns[k.column]
		}
		return run("CREATE TABLE %s (%s)", table, definition)
	}
	o.put = func(table, key string, row int) error {
		var values, assignments []string
		for _, k := range o.kinds() {
			literal := "'" + strings.NewReplacer("[", "{", "]", "}").Replace(k.values[row]) + "'"
			values = append(values, literal)
			assignments = append(assignments, k.column+" = "+literal)
		}
		return run("INSERT INTO %s VALUES ('%s', %s) %s %s",
			table, key, strings.Join(values, ", "), onConflict, strings.Join(assignments, ", "))
	}
	o.remove = func(table, key string) error { return run("DELETE FROM %s WHERE id = '%s'", table, key) }
	return o
}

// FromMongoDB returns the Origin for the database of a session. A document has its key both in _id and in id.
func FromMongoDB(py *pymongo.Session) *Origin {
	run := func(format string, args ...any) error {
		_, err := py.Try(fmt.Sprintf(format, args...))
		return err
	}
	const uuid = "Binary.from_uuid(uuid.UUID(%q))"
	o := &Origin{Columns: map[string]string{"id": uuid, "m_decimal": "Decimal128(%q)", "m_int64": "Int64(%q)",
		"m_instant": "datetime.datetime.fromisoformat(%q)", "m_uuid": uuid, "m_json": "json.loads(%q)",
		"m_array": "list(map(Int64, json.loads(%q)))"}}
	o.Undeclared = []string{"m_array"} // a later document may have elements of any type
	o.create = func(table string) error { return run("db.create_collection(%q)", table) }
	o.put = func(table, key string, row int) error {
		fields := fmt.Sprintf("id="+uuid, key)
		for _, k := range o.kinds() {
			fields += ", " + k.column + "=" + fmt.Sprintf(o.Columns[k.column], k.values[row])
		}
		return run(`db[%q].update_one({"_id": `+uuid+`}, {"$set": dict(%s)}, upsert=True)`, table, key, fields)
	}
	o.remove = func(table, key string) error { return run(`db[%q].delete_one({"_id": `+uuid+`})`, table, key) }
	return o
}

func (o *Origin) kinds() []kind {
	return slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return o.Columns[k.column] == "" })
}

// Stream is a table with a UUID as its key, and the copy that a job keeps of it. It shows that rows which arrive later, by
// the log or from another release, get the form of the first ones.
type Stream struct {
	From  *Origin
	To    *Target
	Table string

	want  map[string]int // which of the three rows of kinds each key has
	first content
}

// streamKey returns a key of a Stream. series is a hexadecimal digit.
func streamKey(series string, row int) string {
	return fmt.Sprintf("%s1c9e04b-6a7f-4d35-b28e-03f5c7a1d96%d", series, row)
}

// Create creates the table with its first rows.
func (s *Stream) Create() error {
	s.want = map[string]int{}
	if err := s.From.create(s.Table); err != nil {
		return err
	}
	return s.insert("a")
}

// Insert adds the values of the first rows again, with other keys.
func (s *Stream) Insert() error { return s.insert("b") }

func (s *Stream) insert(series string) error {
	return cmp.Or(s.put(streamKey(series, 0), 0), s.put(streamKey(series, 1), 1), s.put(streamKey(series, 2), 2))
}

// Update gives one of the first rows the values of another.
func (s *Stream) Update() error { return s.put(streamKey("a", 0), 2) }

// Delete deletes one of the first rows.
func (s *Stream) Delete() error {
	delete(s.want, streamKey("a", 1))
	return s.From.remove(s.Table, streamKey("a", 1))
}

func (s *Stream) put(key string, row int) error {
	s.want[key] = row
	return s.From.put(s.Table, key, row)
}

// read returns the copy if it has exactly the expected keys.
func (s *Stream) read() (content, error) {
	stored, err := s.To.read(s.Table)
	got, want := slices.Sorted(maps.Keys(stored.rows)), slices.Sorted(maps.Keys(s.want))
	if err == nil && !slices.Equal(got, want) {
		err = fmt.Errorf("the target has the keys %v instead of %v", got, want)
	}
	return stored, err
}

// Sample notes how the target has stored the first rows. It fails until they have arrived.
func (s *Stream) Sample() (err error) {
	s.first, err = s.read()
	return err
}

// Unchanged checks that the target has each expected row once, with the types and spellings that Sample has found.
func (s *Stream) Unchanged() error {
	stored, err := s.read()
	if err != nil {
		return err
	}
	if !maps.Equal(stored.types, s.first.types) {
		return fmt.Errorf("the types have changed from\n%v to\n%v", s.first.types, stored.types)
	}
	for key, row := range s.want {
		for _, k := range s.From.kinds() {
			got, want := spelling(stored.rows[key][k.column]), spelling(s.first.rows[streamKey("a", row)][k.column])
			if got != want {
				return fmt.Errorf("%s of %s is %s, but the first rows have %s", k.column, key, got, want)
			}
		}
	}
	return nil
}

// Native checks that the rows of Sample have the right values in the best types of the target.
func (s *Stream) Native() error {
	var violations []error
	if !slices.Contains(s.From.Undeclared, "id") {
		violations = append(violations, s.To.checkType("m_uuid", s.first.types["id"]))
	}
	for _, k := range s.From.kinds() {
		if s.To.loses(k.column) {
			continue
		}
		violations = append(violations, k.checkValues(s.first, func(row int) string { return streamKey("a", row) }))
		if !slices.Contains(s.From.Undeclared, k.column) {
			violations = append(violations, s.To.checkType(k.column, s.first.types[k.column]))
		}
	}
	return errors.Join(violations...)
}

// Follow checks a job that has been started after Create: the snapshot is native, and the log gives the same values.
func (s *Stream) Follow() error {
	if err := cmp.Or(wait.Poll(s.Sample), s.Native()); err != nil {
		return fmt.Errorf("snapshot: %w", err)
	}
	if err := cmp.Or(s.Insert(), s.Update(), s.Delete()); err != nil {
		return err
	}
	if err := wait.Poll(s.Unchanged); err != nil {
		return fmt.Errorf("log: %w", err)
	}
	return nil
}

// changeStream follows a table of PostgreSQL.
func (r *trial) changeStream() error {
	if err := cmp.Or(r.useTarget(), r.requires(plugin.AppliesKeys)); err != nil {
		return err
	}
	psql, source, err := r.ownPostgres(r.table)
	if err != nil {
		return err
	}
	s := Stream{From: FromPostgreSQL(psql), To: r.Target, Table: r.table}
	if err := s.Create(); err != nil {
		return err
	}
	r.Start("run", r.nativeJob("job.mode = STREAMING, checkpoint.interval = 300", source, ""))
	return s.Follow()
}

// ownPostgres starts a server, and returns its client and a source that follows one of its tables.
func (r *trial) ownPostgres(table string) (psql SQL, source string, _ error) {
	if !seeds.ReleaseCheck() {
		return nil, "", inapplicable("it starts a PostgreSQL server, so make release-check runs it")
	}
	e := parts.Own(r.test, "postgres").Env
	psql = func(sql string) (string, error) { return Client("psql", e["POSTGRES_URL"], "-c", sql) }
	source = fmt.Sprintf(`Postgres-CDC { base-url = "jdbc:postgresql://%s/%s", username = %q, password = %q, `+
		`table-names = ["%[2]s.public.%[5]s"] }`,
		e["POSTGRES_ADDR"], e["POSTGRES_DB"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], table)
	return psql, source, nil
}
