//go:build databases

package sink

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// sized returns a table of an ID and texts with these lengths, named c0, c1 and so on. 0 is unlimited.
func sized(repeat int, lengths ...int64) *record.Schema {
	s := &record.Schema{Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}}}
	for i := range repeat * len(lengths) {
		s.Columns = append(s.Columns, record.Column{Name: fmt.Sprint("c", i), Type: record.Of(record.String), Length: &lengths[i%len(lengths)]})
	}
	return s.Freeze()
}

func TestMySQLTablesAreSizedAsAWhole(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		for name, c := range map[string]struct {
			schema  *record.Schema
			key     string
			index   record.ConstraintKind // on all texts
			size    int                   // of the values, which differ in their last character
			warning string
		}{
			"long_row":      {schema: sized(5, 4000), size: 4000},
			"many_texts":    {schema: sized(70, 255), size: 255},
			"full_page":     {schema: sized(60, 60), size: 60},
			"text_key":      {schema: sized(1, 0), key: "c0", size: 768},
			"composite_key": {schema: sized(1, 0, 500, 1000), key: "id, c0, c1, c2", size: 255},
			"long_index":    {schema: sized(4, 500), index: record.IndexKey, size: 500},
			"indexed_row":   {schema: sized(5, 4000), index: record.IndexKey, size: 4000},
			"unique":        {schema: sized(2, 384), index: record.UniqueKey, size: 384},
			"unique_text":   {schema: sized(1, 0), index: record.UniqueKey, size: 2000},
			"prefix_key":    {schema: sized(1, 2000), index: record.PrefixKey, size: 2000, warning: "on a prefix of (c0)"},
		} {
			texts := c.schema.Names()[1:]
			if c.index != "" {
				c.schema.Constraints = []record.ConstraintKey{{Name: "i", Kind: c.index}}
				for _, column := range texts {
					c.schema.Constraints[0].Columns = append(c.schema.Constraints[0].Columns, record.KeyColumn{Name: column})
				}
			}
			if c.key == "" {
				c.key = "id"
			}
			s := mustSink(t, db, c.schema, "generate_sink_sql = true\n table = t_"+name+"\n primary_keys = ["+c.key+"]")
			var log bytes.Buffer
			task := plugintest.Task(t, 1)
			task.Log = slog.New(slog.NewTextHandler(&log, nil))
			row := func(id string) string {
				return "+I|" + id + strings.Repeat("|"+strings.Repeat("😀", c.size-1)+id, len(texts))
			}
			if err := write(t, s, task, batch(t, c.schema, row("1"), row("2"))); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT CHAR_LENGTH(c0) FROM t_"+name), fmt.Sprint(c.size), fmt.Sprint(c.size))
			if !strings.Contains(log.String(), c.warning) || (c.warning == "" && strings.Contains(log.String(), "index")) {
				t.Errorf("%s: the log is %q, want %q", name, &log, c.warning)
			}
		}
	})
}

func TestTypesOfMariaDBGetSubstitutes(t *testing.T) {
	t.Parallel()
	from := jdbctest.MySQLDB(t, "mariadb", "CREATE TABLE t (u uuid PRIMARY KEY, a inet4, b inet6, n decimal(38,38), url varchar(2000), UNIQUE (url(100)))",
		"INSERT INTO t VALUES ('123e4567-e89b-12d3-a456-426655440000', '255.255.255.255', '::ffff:1.2.3.4', -0."+strings.Repeat("9", 38)+", '')")
	if keys := mustSource(t, from, "table_path = t").Tables()[0].Constraints; len(keys) != 1 || keys[0].Kind != record.PrefixKey {
		t.Errorf("constraints: %v", keys)
	}
	for part, types := range map[string]string{"mariadb": "uuid,inet4,inet6,decimal,varchar", "mysql": "char,varchar,varchar,varchar,varchar"} {
		to := jdbctest.MySQLDB(t, part)
		copyMySQLTable(t, strings.Replace(from, "jdbc:mysql:", "jdbc:mariadb:", 1), "table_path = t", to, "generate_sink_sql = true")
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM t"), jdbctest.Rows(t, from, "SELECT * FROM t")...)
		jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT GROUP_CONCAT(data_type ORDER BY ordinal_position) FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't'"), types)
	}
}
