//go:build databases || cdc

package differential

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

type postgres struct{ server, name string }

func newPostgres(t *testing.T, part, role string) server {
	prefix := strings.ToUpper(part)
	env := parts.Env(t, part, prefix+"_ADDR", prefix+"_USER", prefix+"_PASSWORD", prefix+"_DB")
	server := fmt.Sprintf("postgres://%s:%s@%s/", env[prefix+"_USER"], env[prefix+"_PASSWORD"], env[prefix+"_ADDR"])
	admin := postgres{server, env[prefix+"_DB"]}
	d := postgres{server, databaseName(role)}
	admin.run(t, "CREATE DATABASE "+d.name)
	t.Cleanup(func() {
		wait.NoError(t, "the database is dropped", func() error { // once its replication slot is inactive
			_, err := admin.try("DROP DATABASE " + d.name + " WITH (FORCE)")
			return err
		})
	})
	return d
}

func (postgres) product() string { return "PostgreSQL" }
func (postgres) family() string  { return "PostgreSQL" }
func (d postgres) url() string   { return d.server + d.name }

func (d postgres) run(t *testing.T, script string) string {
	t.Helper()
	out, err := d.try(script)
	return must(t, out, err)
}

func (d postgres) try(script string) (string, error) {
	env := []string{"PGCLIENTENCODING=UTF8", "PGTZ=UTC", "PGDATESTYLE=ISO", "PGOPTIONS=-c client_min_messages=error -c jit=off"}
	return tryClient(script, env, "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-F,", d.url())
}

func (d postgres) reset(t *testing.T) { d.run(t, "DROP SCHEMA public CASCADE; CREATE SCHEMA public") }

func (postgres) create(number int, table *table) string {
	return table.script(number, quoteName, "INSERT INTO %s VALUES %s ON CONFLICT DO NOTHING")
}

// pgHex uses the output function of the type, which a cast to text does not always do.
func pgHex(expression string) string {
	return "encode(convert_to(format('%s', " + expression + "), 'UTF8'), 'hex')"
}

func (postgres) catalog() string {
	fields := []string{"c.relname", "a.attname", "b.name", `concat_ws(' ', format_type(a.atttypid, a.atttypmod), nullif(a.attcollation, 0)::regcollation,
  CASE WHEN a.attnotnull THEN 'not null' END, (SELECT 'key ' || array_position(conkey, a.attnum) FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p'))`}
	return `WITH RECURSIVE base(oid, name) AS (SELECT oid, format_type(oid, NULL) FROM pg_type WHERE typtype <> 'd'
  UNION ALL SELECT t.oid, b.name FROM pg_type t JOIN base b ON b.oid = t.typbasetype)
SELECT ` + strings.Join(mapped(fields, pgHex), ", ") + ` FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid JOIN base b ON b.oid = a.atttypid
WHERE c.relnamespace = 'public'::regnamespace AND c.relkind IN ('r', 'p') AND NOT c.relispartition AND a.attnum > 0 ORDER BY c.oid, a.attnum`
}

func (postgres) selectRows(number int, table *content) string {
	fields := mapped(table.columns, func(c storedColumn) string { // IS NULL is also true of a row of nulls
		return "CASE num_nulls(t." + quoteName(c.name) + ") WHEN 1 THEN 'N' ELSE " + pgHex("t."+quoteName(c.name)) + " END"
	})
	return fmt.Sprintf("SELECT %d, %s FROM public.%s t", number, strings.Join(fields, ", "), quoteName(table.name))
}

func (d postgres) decode(typ string, field []byte) value {
	v := value{class: text, text: string(field), printed: string(field)}
	if element, ok := strings.CutSuffix(typ, "[]"); ok {
		v.class = list
		if strings.HasPrefix(v.text, "{") && element != "box" { // with bounds or another delimiter, only the text is equal
			v.elements, _ = d.elements(element, v.text)
		}
		return v
	}
	switch typ {
	case "boolean":
		v.class = number
		v.text = map[string]string{"t": "1", "f": "0"}[v.text]
	case "smallint", "integer", "bigint", "oid", "numeric":
		v.class = number
	case "double precision":
		v.class = float
	case "real":
		f, _ := strconv.ParseFloat(v.text, 32)
		v.class = float
		v.bits = 32
		v.text = strconv.FormatFloat(f, 'g', -1, 64)
	case "money":
		v.class = number
		v.text = strings.NewReplacer("$", "", ",", "").Replace(v.text)
	case "bytea":
		raw, _ := hex.DecodeString(v.text[2:])
		v.class, v.text = binary, string(raw)
	case "date", "time without time zone", "time with time zone", "timestamp without time zone", "timestamp with time zone":
		v.class = temporal
	case "json", "jsonb":
		v.class = document
	}
	return v
}

// elements parses the array at the start of s, and returns the rest of s.
func (d postgres) elements(typ, s string) (out []value, rest string) {
	out = []value{}
	for s = s[1:]; s[0] != '}'; s = strings.TrimPrefix(s, ",") {
		var v value
		switch s[0] {
		case '{':
			v.class = list
			v.elements, s = d.elements(typ, s)
		case '"':
			var field []byte
			for s = s[1:]; s[0] != '"'; s = s[1:] {
				s = strings.TrimPrefix(s, `\`)
				field = append(field, s[0])
			}
			v, s = d.decode(typ, field), s[1:]
		default:
			end := strings.IndexAny(s, ",}")
			if s[:end] != "NULL" {
				v = d.decode(typ, []byte(s[:end]))
			}
			s = s[end:]
		}
		out = append(out, v)
	}
	return out, s[1:]
}
