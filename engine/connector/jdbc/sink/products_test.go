package sink

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/record"
)

// TestSQLOfProducts compares the SQL of each database with testdata/products. The files of databases that imitate another one
// have only what differs, each with the page of the vendor's manual that describes it.
func TestSQLOfProducts(t *testing.T) {
	jdbctest.CompareProducts(t, partsOf)
}

// partsOf returns the SQL of a database, without connecting.
func partsOf(t *testing.T, product jdbcurl.Product) []jdbctest.Part {
	t.Helper()
	url := jdbctest.ProductURL(product)
	mode := fmt.Sprintf("compatible_mode = %q\n", product)
	in := jdbctest.OrdersTable()
	const keyed = generated + "table = orders\nprimary_keys = [id, line]\n"
	s := mustSink(t, url, in, mode+keyed).(*sink)
	d := s.Dialect
	out := []jdbctest.Part{{Name: "session", Text: cmpSettings(s.c)}, {Name: "transaction", Text: or(d.Begin(), "none")}}

	var types, keys []string
	for _, name := range []string{"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "decimal(38,18)", "string", "bytes", "date", "time", "timestamp",
		"timestamp(3)", "timestamp_tz", "array<int>", "map<string,int>"} {
		typ, err := record.ParseType(name)
		if err != nil {
			t.Fatal(err)
		}
		c := record.Column{Name: "c", Type: typ}
		types = append(types, fmt.Sprintf("%-15s %s", name, declared(d.Declare(c, false))))
		if k := d.Abilities().KeyDeclarer; k != nil && typ.Elem == nil {
			keys = append(keys, fmt.Sprintf("%-15s %s", name, declared(k.DeclareKey(c, "SQLite"))))
		}
	}
	out = append(out, jdbctest.Part{Name: "types", Text: strings.Join(types, "\n")}, jdbctest.Part{Name: "types of keys", Text: or(strings.Join(keys, "\n"), "the same")})

	var known dialect.Collations
	if s.Dialect.Traits().Collations != "" {
		known = dialect.Collations{}
	}
	create := func(s *sink) string {
		list, err := s.PortableCreateStatements(known)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(list, ";\n")
	}
	out = append(out, jdbctest.Part{Name: "create", Text: create(s)})
	plain := jdbctest.SchemaOf("id int", "name string")
	out = append(out, jdbctest.Part{Name: "create without a key", Text: create(mustSink(t, url, plain, mode+generated).(*sink))})
	upsert := s.statement(put, 2)
	if s.deletesFirst() {
		upsert = s.statement(remove, 2) + ";\n" + upsert
	}
	out = append(out, jdbctest.Part{Name: "upsert", Text: upsert}, jdbctest.Part{Name: "delete", Text: s.statement(remove, 1)}, jdbctest.Part{Name: "ledger", Text: or(d.LedgerDDL("seikan_ledger"), "none")}, jdbctest.Part{Name: "tables", Text: d.Tables()})

	if l, ok := d.(interface {
		Literal(t record.Type, backslashes bool) (mysql.Literal, error)
	}); ok {
		raw := batch(t, jdbctest.SchemaOf("c bytes"), "+I|it's")
		literal, err := l.Literal(record.Of(record.Bytes), true)
		if err != nil {
			t.Fatal(err)
		}
		text, err := literal(nil, raw.Data.Column(0), 0)
		raw.Release()
		if _, none := d.Declare(record.Column{Type: record.Of(record.Bytes)}, false); none != nil {
			text = []byte("none")
		}
		out = append(out, jdbctest.Part{Name: "bytes", Text: declared(string(text), err)})
	}
	var changes []string
	in.Columns[2].Default = "it's"
	for _, c := range []record.ColumnChange{{Kind: record.AddColumn, Column: in.Columns[1]}, {Kind: record.AddColumn, Column: in.Columns[2]},
		{Kind: record.ModifyColumn, OldName: "name", Column: in.Columns[2]}} {
		table := jdbctest.SchemaOf("line int")
		if c.Kind == record.ModifyColumn {
			table = jdbctest.SchemaOf("name int")
		}
		statements, err := s.Alterations(table, c, known)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, statements...)
	}
	out = append(out, jdbctest.Part{Name: "change a column", Text: strings.Join(changes, ";\n")})

	for _, option := range []string{"is_exactly_once = true", "data_save_mode = DROP_DATA", "schema_save_mode = RECREATE_SCHEMA"} {
		_, err := openSink(t, url, in, mode+keyed+option)
		text := "possible"
		if err != nil {
			text = err.Error()
		}
		out = append(out, jdbctest.Part{Name: option, Text: text})
	}
	return out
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

func cmpSettings(c connection.Config) string {
	if c.Target.Product.MySQLProtocol() {
		return strings.Join(mysql.Settings(c.Endpoint), ";\n")
	}
	return postgres.Settings(c.Target.Product)
}
