package sqltext

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/record"
)

func TestTranslate(t *testing.T) {
	t.Parallel()
	column := func(name string) (string, bool) { return "<" + name + ">", name == "a" || name == "b" }
	for _, c := range []struct {
		from, to        Flavor
		condition, want string // want is "" if it cannot be translated
	}{
		{PostgreSQL, MySQL, `((a > (0)::numeric) AND (b <> '-1'::integer))`, `((<a> > (0)) AND (<b> <> -1))`},
		{PostgreSQL, MySQL, `((a)::text = ANY ((ARRAY['x\'::character varying, 'it''s'::character varying])::text[]))`, `((<a>) IN ('x\\', 'it''s'))`},
		{PostgreSQL, SQLite, `(a <> ALL (ARRAY[1, 2]))`, `(<a> NOT IN (1, 2))`},
		{PostgreSQL, SQLite, `(char_length(btrim("b")) > 0)`, `(LENGTH(TRIM(<b>)) > 0)`},
		{PostgreSQL, SQLite, `(a >= '2020-01-01 00:00:00'::timestamp without time zone)`, `(<a> >= '2020-01-01 00:00:00')`},
		{MySQL, PostgreSQL, "((`a` in (_utf8mb4'it\\'s')) or (length(`b`) < 3))", `((<a> IN ('it''s')) OR (OCTET_LENGTH(<b>) < 3))`},
		{SQLite, PostgreSQL, `[a] is not null /* ) */ or b between 1.5e3 and 2`, `<a> IS NOT NULL OR <b> BETWEEN 1.5E3 AND 2`},
		{PostgreSQL, MySQL, `((a)::integer > 0)`, ""},
		{PostgreSQL, MySQL, `((a)::numeric(3,1) > 0)`, ""},
		{PostgreSQL, MySQL, `(a = ANY (b))`, ""},
		{PostgreSQL, MySQL, `((a / 2) > 0)`, ""},
		{PostgreSQL, MySQL, `(a ~~ 'x%'::text)`, ""},
		{SQLite, MySQL, `a || b <> ''`, ""},
		{SQLite, MySQL, `a(b)`, ""},
		{MySQL, SQLite, "`unknown` > 0", ""},
	} {
		if got, ok := Translate(c.condition, c.from, c.to, column); ok != (c.want != "") || (ok && got != c.want) {
			t.Errorf("%s: got %s, %v; want %s", c.condition, got, ok, c.want)
		}
	}
}

func TestTranslateDefault(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		from, to        Flavor
		kind            record.Kind
		typ, text, want string // want is - if it cannot be translated
	}{
		{PostgreSQL, MySQL, record.Int, "INT", `'-5'::integer`, "-5"},
		{PostgreSQL, MySQL, record.String, "LONGTEXT", `'ok'::types.mood`, "('ok')"},
		{PostgreSQL, MySQL, record.String, "VARCHAR(9)", `NULL::character varying`, ""},
		{PostgreSQL, MySQL, record.Array, "JSON", `'{}'::text[]`, "('[]')"},
		{PostgreSQL, MySQL, record.TimestampTZ, "DATETIME(3)", `now()`, "CURRENT_TIMESTAMP(3)"},
		{PostgreSQL, MySQL, record.String, "VARCHAR(36)", `gen_random_uuid()`, "(UUID())"},
		{MySQL, PostgreSQL, record.Boolean, "BOOLEAN", `b'1'`, "TRUE"},
		{MySQL, PostgreSQL, record.Boolean, "BOOLEAN", `'0'`, "FALSE"},
		{MySQL, PostgreSQL, record.Decimal, "NUMERIC(3,2)", `'-1.50'`, "-1.50"},
		{MySQL, PostgreSQL, record.String, "TEXT", `(_utf8mb4'A\'\\b')`, `'A''\b'`},
		{MySQL, SQLite, record.Date, "DATE", `(curdate())`, "(strftime('%Y-%m-%d', 'now', 'localtime'))"},
		{MySQL, SQLite, record.TimestampTZ, "", `current_timestamp()`, "CURRENT_TIMESTAMP"},
		{MySQL, SQLite, record.TimestampTZ, "", `CURRENT_TIMESTAMP(3)`, "(strftime('%Y-%m-%d %H:%M:%f', 'now'))"},
		{MySQL, PostgreSQL, record.Timestamp, "", `CURRENT_TIMESTAMP`, "date_trunc('second', CURRENT_TIMESTAMP)"},
		{MySQL, PostgreSQL, record.Timestamp, "", `(utc_timestamp(6))`, "(CURRENT_TIMESTAMP AT TIME ZONE 'UTC')"},
		{PostgreSQL, MySQL, record.Timestamp, "DATETIME(6)", `(now() AT TIME ZONE 'utc'::text)`, "(UTC_TIMESTAMP(6))"},
		{SQLite, PostgreSQL, record.Timestamp, "", `(datetime('now', 'localtime'))`, "date_trunc('second', CURRENT_TIMESTAMP)"},
		{SQLite, PostgreSQL, record.Timestamp, "", `current_date`, "CAST(CURRENT_TIMESTAMP AT TIME ZONE 'UTC' AS date)"},
		{SQLite, MySQL, record.Timestamp, "DATETIME(6)", `(strftime('%Y-%m-%d %H:%M:%f', 'NOW'))`, "(UTC_TIMESTAMP(3))"},
		{SQLite, MySQL, record.BigInt, "BIGINT", `(CAST(strftime('%s', 'now') AS INTEGER))`, "(UNIX_TIMESTAMP())"},
		{SQLite, MySQL, record.String, "TEXT", `CURRENT_TIME`, "(DATE_FORMAT(UTC_TIMESTAMP(0), '%H:%i:%S'))"},
		{SQLite, PostgreSQL, record.Timestamp, "", `(datetime('now', '+1 day'))`, "-"},
		{SQLite, PostgreSQL, record.Timestamp, "", `(strftime('%Y-%M-%d %H:%m:%S', 'now'))`, "-"},
		{SQLite, PostgreSQL, record.BigInt, "", `(strftime('%Y', 'now'))`, "-"},
		{SQLite, PostgreSQL, record.BigInt, "", `(unixepoch() * 1000)`, "-"},
		{MySQL, PostgreSQL, record.Bytes, "BYTEA", `''`, `'\x'`},
		{MySQL, PostgreSQL, record.Bytes, "BYTEA", `'a\0'`, `'\x6100'`},
		{MySQL, SQLite, record.Bytes, "BLOB", `0xFF3F`, "x'ff3f'"},
		{MySQL, SQLite, record.Bytes, "BLOB", `'??'`, "-"},
		{SQLite, MySQL, record.Bytes, "VARBINARY(2)", `X'00FF'`, "x'00ff'"},
		{SQLite, PostgreSQL, record.String, "TEXT", `"New"`, "'New'"},
		{SQLite, PostgreSQL, record.Int, "INTEGER", `FALSE`, "0"},
		{PostgreSQL, MySQL, record.Array, "JSON", `'{a}'::text[]`, "-"},
		{PostgreSQL, MySQL, record.Timestamp, "DATETIME(6)", `(now() + '1 day'::interval)`, "-"},
		{PostgreSQL, MySQL, record.Bytes, "LONGBLOB", `'\x00'::bytea`, "(x'00')"},
		{SQLite, PostgreSQL, record.Int, "INTEGER", `(1 + 2)`, "-"},
		{SQLite, PostgreSQL, record.String, "TEXT", `('a' || 'b')`, "-"},
	} {
		if got, ok := TranslateDefault(c.text, c.from, c.to, c.kind, c.typ); ok != (c.want != "-") || (ok && got != c.want) {
			t.Errorf("%s: got %s, %v; want %s", c.text, got, ok, c.want)
		}
	}
}

const createTable = `CREATE TABLE "a(b" (id UNSIGNED BIG INT CONSTRAINT k PRIMARY KEY DEFAULT NULL NOT NULL, "check" DEFAULT -1 REFERENCES p ON DELETE SET DEFAULT NOT DEFERRABLE CHECK (1),
  CONSTRAINT [f k] FOREIGN KEY (id, "check") REFERENCES "p""q" (x, y) ON UPDATE NO ACTION ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED UNIQUE (id)) STRICT`

func TestParseTable(t *testing.T) {
	t.Parallel()
	table, _ := ParseTable(createTable, SQLite)
	var got []string
	describe := func(clauses []Clause) {
		for _, c := range clauses {
			if !c.Is("FOREIGN", "REFERENCES") {
				got = append(got, c.Name+":"+c.Tokens.In(createTable))
				continue
			}
			r := ParseReference(createTable, c.Tokens)
			got = append(got, fmt.Sprint(c.Name, r.Columns, r.Parent, r.ParentColumns, r.OnDelete, "/", r.OnUpdate, "/", r.Deferral))
		}
	}
	for _, c := range table.Columns {
		got = append(got, c.Name+"="+c.Type.In(createTable))
		describe(c.Clauses)
	}
	describe(table.Constraints)
	want := `id=UNSIGNED BIG INT; k:PRIMARY KEY; :DEFAULT NULL; :NOT NULL; check=; :DEFAULT -1; [] [p] []SET DEFAULT//; :CHECK (1); ` +
		`f k[id check] [p"q] [x y]SET NULL//DEFERRABLE INITIALLY DEFERRED; :UNIQUE (id);  STRICT`
	if text := strings.Join(append(got, table.Options), "; "); text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}

// FuzzStatements: the text of a catalog never causes a panic.
func FuzzStatements(f *testing.F) {
	for i := range len(createTable) {
		f.Add(createTable[:i], uint8(i))
	}
	f.Add(`((a)::text = ANY ((ARRAY['x'::t.y(3)[]])::text[]))`, uint8(0))
	f.Add(`a = ANY`, uint8(0))
	for i := range len(longQuery) {
		f.Add(longQuery[:i], uint8(0))
		f.Add(longQuery[:i]+" FROM t", uint8(i))
	}
	f.Fuzz(func(_ *testing.T, text string, n uint8) {
		flavor := Flavor(n % 3)
		ParseTable(text, flavor)
		ParseReference(text, Scan(text, flavor))
		Translate(text, flavor, SQLite, func(name string) (string, bool) { return name, true })
		TranslateDefault(text, flavor, MySQL, record.String, "TEXT")
		TranslateDefault(text, flavor, MySQL, record.Bytes, "BLOB")
		ParseIndex(text, flavor)
		Mentioned(Scan(text, flavor))
		View{Query: text, From: flavor, To: SQLite, Relation: testRelation}.Translate()
	})
}
