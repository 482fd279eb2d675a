package jdbc

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var update = flag.Bool("update", false, "write the files in testdata anew, with their comments")

// part is a part of a database's SQL, by name.
type part struct{ name, text string }

// TestSQLOfProducts compares the SQL of each database with testdata/products. The files of databases that imitate another one
// have only what differs, each with the page of the vendor's manual that describes it.
func TestSQLOfProducts(t *testing.T) {
	parents := map[bool][]part{true: partsOf(t, jdbcurl.MySQL), false: partsOf(t, jdbcurl.PostgreSQL)}
	for _, product := range jdbcurl.Products {
		parent := parents[product.MySQLProtocol()]
		isParent := product == jdbcurl.MySQL || product == jdbcurl.PostgreSQL
		var differs []part
		for i, p := range partsOf(t, product) {
			if isParent || p != parent[i] {
				differs = append(differs, p)
			}
		}
		file := "testdata/products/" + strings.ToLower(string(product)) + ".txt"
		if len(differs) == 0 {
			if _, err := os.Stat(file); err == nil {
				t.Errorf("%s: %s does not differ", file, product)
			}
			continue
		}
		old, err := os.ReadFile(file)
		if err != nil && !*update {
			t.Error(err)
			continue
		}
		notes := notesOf(string(old))
		var out strings.Builder
		out.WriteString(notes[""])
		for _, p := range differs {
			if !isParent && !strings.Contains(notes[p.name], "https://") {
				t.Errorf("%s: the part %q cites no page", file, p.name)
			}
			fmt.Fprintf(&out, "\n== %s\n%s%s\n", p.name, notes[p.name], p.text)
		}
		if *update {
			if err := os.WriteFile(file, []byte(out.String()), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if out.String() != string(old) {
			t.Errorf("%s does not have the SQL of %s. Look at the difference after: go test ./engine/connector/jdbc -run Products -update", file, product)
		}
	}
}

// notesOf returns the comments of a file by part, and those before the first one.
func notesOf(text string) map[string]string {
	out, at := map[string]string{}, ""
	for line := range strings.Lines(text) {
		if name, ok := strings.CutPrefix(line, "== "); ok {
			at = strings.TrimSpace(name)
		} else if strings.HasPrefix(line, "#") {
			out[at] += line
		}
	}
	return out
}

func productURL(product jdbcurl.Product) string {
	scheme := "postgresql"
	if product.MySQLProtocol() {
		scheme = "mysql"
	}
	return "jdbc:" + scheme + "://127.0.0.1:1/shop?user=u"
}

// partsOf returns the SQL of a database, without connecting.
func partsOf(t *testing.T, product jdbcurl.Product) []part {
	t.Helper()
	url := productURL(product)
	mode := fmt.Sprintf("compatible_mode = %q\n", product)
	in := schemaOf("line int", "id string", "name string", "price decimal(10,2)", "at timestamp(3)")
	in.Comment, in.Columns[2].Comment = "All orders", "Who ordered"
	length := int64(40)
	in.Columns[1].Length = &length
	in.Columns[0].NotNull = true
	in.Columns[1].NotNull = true
	in.Constraints = []record.ConstraintKey{{Name: "by_name", Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "name"}}},
		{Name: "by_time", Kind: record.IndexKey, Columns: []record.KeyColumn{{Name: "at", Sort: "DESC"}}}}
	const keyed = generated + "table = orders\nprimary_keys = [id, line]\n"
	s := mustSink(t, url, in, mode+keyed).(*sink)
	d := s.Dialect
	out := []part{{"session", cmpSettings(s.c)}, {"transaction", or(d.Begin(), "none")}}

	var types, keys []string
	for _, name := range []string{"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "decimal(38,18)", "string", "bytes", "date", "time", "timestamp",
		"timestamp(3)", "timestamp_tz", "array<int>", "map<string,int>"} {
		typ, err := record.ParseType(name)
		if err != nil {
			t.Fatal(err)
		}
		c := record.Column{Name: "c", Type: typ}
		types = append(types, fmt.Sprintf("%-15s %s", name, declared(d.Declare(c))))
		if k, ok := d.(dialect.KeyDeclarer); ok && typ.Elem == nil {
			keys = append(keys, fmt.Sprintf("%-15s %s", name, declared(k.DeclareKey(c, "SQLite"))))
		}
	}
	out = append(out, part{"types", strings.Join(types, "\n")}, part{"types of keys", or(strings.Join(keys, "\n"), "the same")})

	var known dialect.Collations
	if s.collates() {
		known = dialect.Collations{}
	}
	create := func(s *sink) string {
		list, err := s.createTable(known)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(list, ";\n")
	}
	out = append(out, part{"create", create(s)})
	plain := schemaOf("id int", "name string")
	out = append(out, part{"create without a key", create(mustSink(t, url, plain, mode+generated).(*sink))})
	upsert := s.statement(put, 2)
	if s.deletesFirst() {
		upsert = s.statement(remove, 2) + ";\n" + upsert
	}
	out = append(out, part{"upsert", upsert}, part{"delete", s.statement(remove, 1)}, part{"ledger", or(d.LedgerDDL("seikan_ledger"), "none")}, part{"tables", d.Tables()})

	if l, ok := d.(interface {
		Literal(t record.Type, backslashes bool) (mysql.Literal, error)
	}); ok {
		raw := batch(t, schemaOf("c bytes"), "+I|it's")
		literal, err := l.Literal(record.Of(record.Bytes), true)
		if err != nil {
			t.Fatal(err)
		}
		text, err := literal(nil, raw.Data.Column(0), 0)
		raw.Release()
		if _, none := d.Declare(record.Column{Type: record.Of(record.Bytes)}); none != nil {
			text = []byte("none")
		}
		out = append(out, part{"bytes", declared(string(text), err)})
	}
	var changes []string
	in.Columns[2].Default = "it's"
	for _, c := range []record.ColumnChange{{Kind: record.AddColumn, Column: in.Columns[1]}, {Kind: record.AddColumn, Column: in.Columns[2]},
		{Kind: record.ModifyColumn, OldName: "name", Column: in.Columns[2]}} {
		table := schemaOf("line int")
		if c.Kind == record.ModifyColumn {
			table = schemaOf("name int")
		}
		statements, err := s.alterations(table, c, known)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, statements...)
	}
	out = append(out, part{"change a column", strings.Join(changes, ";\n")})

	for _, option := range []string{"is_exactly_once = true", "data_save_mode = DROP_DATA", "schema_save_mode = RECREATE_SCHEMA"} {
		_, err := openSink(t, url, in, mode+keyed+option)
		text := "possible"
		if err != nil {
			text = err.Error()
		}
		out = append(out, part{option, text})
	}
	return append(out, part{"read on", readOn(t, d, in)}, part{"ranges of text", d.Hash("name", 10)})
}

// readOn returns the SELECT that continues after a row.
func readOn(t *testing.T, d dialect.Dialect, in *record.Schema) string {
	key := []orderColumn{{name: "id", typ: record.Of(record.String), index: 1}, {name: "line", typ: record.Of(record.Int), index: 0}}
	table := &table{schema: in, from: d.Table(record.TablePath{Table: "orders"}) + " tmp", key: key, unique: true, column: &key[0]}
	token, err := json.Marshal(positionToken{Key: []stored{{"b7"}, {int64(3)}}, Same: 1})
	if err != nil {
		t.Fatal(err)
	}
	r := &splitReader{r: &reader{s: &source{d: d}}, t: table, order: slices.Clone(key), split: plugin.Split{Data: []byte("{}"), At: record.Position{Rows: 9, Token: token}}}
	text, args, _, err := r.statement()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(text, " ", args)
}

func declared(typ string, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	return typ
}

func or(text, other string) string {
	if text == "" {
		return other
	}
	return text
}

func cmpSettings(c connection) string {
	if c.Target.Product.MySQLProtocol() {
		return strings.Join(mysql.Settings(c.Endpoint), ";\n")
	}
	return postgres.Settings(c.Target.Product)
}
