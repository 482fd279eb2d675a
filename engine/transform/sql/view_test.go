package sql

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

const posts = `[
	{"id":1,"tags":"ash;elm","list":["a","b"],"n":[1,null],"m":[[{"key":"k","value":1}]]},
	{"id":2,"tags":null,"list":[],"n":null,"m":[]},
	{"id":3,"tags":"oak","list":["c"],"n":[7],"m":[[{"key":"x","value":2}],[{"key":"y","value":3}]]}]`

func postsTable(t *testing.T) *record.Schema {
	return transformtest.Schema(t, "id bigint", "tags string", "list array<string>", "n array<int>", "m array<map<string,int>>")
}

func TestLateralViews(t *testing.T) {
	t.Parallel()
	schema := postsTable(t)
	for query, want := range map[string]string{
		"SELECT id, tag FROM t LATERAL VIEW EXPLODE(SPLIT(tags, ';')) AS tag":                                                      "1 ash, 1 elm, 3 oak",
		"SELECT id, tag FROM t LATERAL VIEW OUTER EXPLODE ( SPLIT ( tags, ';' ) ) AS tag":                                          "1 ash, 1 elm, 2 (null), 3 oak",
		"SELECT id, l FROM t LATERAL VIEW OUTER explode(list) v AS l":                                                              "1 a, 1 b, 2 (null), 3 c",
		"SELECT id, n FROM t LATERAL VIEW EXPLODE(n) AS n":                                                                         "1 1, 1 (null), 3 7",
		"SELECT n + 1 AS n, id FROM t LATERAL VIEW EXPLODE(n) AS n WHERE n IS NOT NULL AND id < 3":                                 "2 1",
		"SELECT id, x FROM t LATERAL VIEW EXPLODE(ARRAY(id, 10)) AS x WHERE id <> 2":                                               "1 1, 1 10, 3 3, 3 10",
		"SELECT id, l, n FROM t LATERAL VIEW EXPLODE(list) AS l LATERAL VIEW EXPLODE(n) AS n":                                      "1 a 1, 1 a (null), 1 b 1, 1 b (null), 3 c 7",
		"SELECT id, l, n FROM t LATERAL VIEW EXPLODE(list) AS l LATERAL VIEW OUTER EXPLODE(n) AS n HAVING n > 1":                   "3 c 7",
		"SELECT part, tags FROM t LATERAL VIEW EXPLODE(list) AS tags LATERAL VIEW EXPLODE(SPLIT(CONCAT(tags, '-x'), '-')) AS part": "a a, x a, b b, x b, c c, x c",
		"SELECT id, m FROM t LATERAL VIEW EXPLODE(m) AS m":                                                                         `1 [{"key":"k","value":1}], 3 [{"key":"x","value":2}], 3 [{"key":"y","value":3}]`,
		"SELECT 1 AS one FROM t LATERAL VIEW EXPLODE(list) AS x":                                                                   "1, 1, 1",
		"SELECT id FROM t LATERAL VIEW EXPLODE(list) AS x WHERE id > 5":                                                            "",
	} {
		tr := transformtest.MustOpen(t, "Sql", schema, "query = \""+query+"\"")
		out, err := tr.Apply(t.Context(), plugintest.Task(t, 1), transformtest.Batch(t, schema, posts))
		if err != nil {
			t.Errorf("%s: %v", query, err)
			continue
		}
		if got := rowsOf(out); got != want {
			t.Errorf("%s\n gives %s\n  want %s", query, got, want)
		}
	}
}

func rowsOf(b *record.Batch) string {
	rows := make([]string, b.Rows())
	for i := range rows {
		values := make([]string, b.Data.NumCols())
		for c := range values {
			values[c] = b.Data.Column(c).ValueStr(i)
		}
		rows[i] = strings.Join(values, " ")
	}
	return strings.Join(rows, ", ")
}

func TestLateralViewsConform(t *testing.T) {
	t.Parallel()
	kinds := []record.RowKind{record.Insert, record.Delete, record.UpdateAfter}
	transformtest.Conformance(t, "sql", postsTable(t), `query = "SELECT *, UPPER(tag) AS up FROM t LATERAL VIEW OUTER EXPLODE(SPLIT(tags, ';')) AS tag"`, posts, kinds...)
}

func TestRowsOfAViewKeepKindAndOrdinal(t *testing.T) {
	t.Parallel()
	schema := postsTable(t)
	in := transformtest.Batch(t, schema, posts, record.Insert, record.Insert, record.Delete)
	tr := transformtest.MustOpen(t, "Sql", schema, `query = "SELECT id FROM t LATERAL VIEW EXPLODE(SPLIT(tags, ';')) AS tag"`)
	out, err := tr.Apply(t.Context(), plugintest.Task(t, 1), in)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(out.Ordinals, out.Kinds); got != "[101 101 103] [INSERT INSERT DELETE]" {
		t.Error(got)
	}
}

func TestAViewReplacesItsColumnAndDropsTheKey(t *testing.T) {
	t.Parallel()
	schema := postsTable(t)
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	schema.Constraints = []record.ConstraintKey{{Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "id"}}}}
	s := transformtest.MustOpen(t, "Sql", schema, `query = "SELECT * FROM t LATERAL VIEW EXPLODE(list) AS new LATERAL VIEW EXPLODE(ARRAY(1)) AS n"`).Schema()
	if got := transformtest.Columns(s); got != "id BIGINT, tags STRING, list ARRAY<STRING>, n INT, m ARRAY<MAP<STRING, INT>>, new STRING" {
		t.Error(got)
	}
	if s.PrimaryKey != nil || s.Constraints != nil {
		t.Error("several rows have the key, and the table still declares it")
	}
}

func TestARowWhoseArrayFailsIsRejected(t *testing.T) {
	t.Parallel()
	schema := postsTable(t)
	var dirty []plugin.DirtyRow
	task := plugin.Task{Dirty: func(_ context.Context, row plugin.DirtyRow) error {
		dirty = append(dirty, row)
		return nil
	}}
	tr := transformtest.MustOpen(t, "Sql", schema, `query = "SELECT id, x, 5 / (x - 3) AS y FROM t LATERAL VIEW EXPLODE(ARRAY(id, 6 / (id - 2))) AS x"`)
	out, err := tr.Apply(t.Context(), task, transformtest.Batch(t, schema, posts))
	if err != nil {
		t.Fatal(err)
	}
	if got := rowsOf(out); len(dirty) != 2 || !strings.HasPrefix(got, "1 1 ") || !strings.Contains(got, "3 6 ") {
		t.Errorf("%s, and %d rows are rejected", got, len(dirty))
	}
	if d := dirty[0]; d.At.Rows != 101 || !strings.Contains(d.Err.Error(), "LATERAL VIEW x: division by zero") {
		t.Errorf("%v at %d", d.Err, d.At.Rows)
	}
	if d := dirty[1]; d.At.Rows != 102 || !strings.Contains(d.Err.Error(), `column "y": division by zero`) {
		t.Errorf("%v at %d", d.Err, d.At.Rows)
	}
}

// One row with 30,000 elements and a wide column becomes many batches of the usual size.
func TestLargeExpansionsComeInParts(t *testing.T) {
	t.Parallel()
	schema := transformtest.Schema(t, "wide string", "list string")
	text := strings.Repeat("w", 1000)
	in := transformtest.Batch(t, schema, `[{"wide":"`+text+`","list":"`+strings.Repeat("e,", 29999)+`e"},{"wide":"-","list":"last"}]`)
	tr := transformtest.MustOpen(t, "Sql", schema, `query = "SELECT wide, x FROM t LATERAL VIEW EXPLODE(SPLIT(list, ',')) AS x"`).(plugin.RowMultiplier)
	rows, parts := 0, 0
	err := tr.Multiply(t.Context(), plugintest.Task(t, 1), in, func(b *record.Batch) error {
		defer b.Release()
		rows, parts = rows+b.Rows(), parts+1
		if b.Rows() > plugin.BatchRows || b.Bytes > plugin.BatchBytes+plugin.BatchBytes/10 || b.To.Rows != in.To.Rows {
			t.Errorf("a part has %d rows, %d bytes and ends at %d", b.Rows(), b.Bytes, b.To.Rows)
		}
		return nil
	})
	if err != nil || rows != 30001 || parts < 20 {
		t.Errorf("%d rows in %d parts: %v", rows, parts, err)
	}
	err = tr.Multiply(t.Context(), plugintest.Task(t, 1), in, func(b *record.Batch) error {
		b.Release()
		return errStop
	})
	if !errors.Is(err, errStop) {
		t.Errorf("an error of the receiver became %v", err)
	}
}

var errStop = errors.New("stop")

func TestRefusedViews(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]string{
		"SELECT id, EXPLODE(list) FROM t":                               "Unsupported function: EXPLODE; write LATERAL VIEW EXPLODE(array) AS name after FROM table",
		"SELECT id FROM t LATERAL VIEW EXPLODE(tags) AS x":              "line 1, column 39: EXPLODE takes an ARRAY; tags is STRING; SPLIT(tags, ',') makes an array of a string",
		"SELECT id FROM t LATERAL VIEW EXPLODE(id) AS x":                "EXPLODE takes an ARRAY; id is BIGINT",
		"SELECT id FROM t LATERAL VIEW POSEXPLODE(list) AS x":           `LATERAL VIEW takes EXPLODE(array) AS name, found "POSEXPLODE"`,
		"SELECT id FROM t LATERAL VIEW EXPLODE(list) x":                 "expected AS and a column name after EXPLODE(…), found end of the statement",
		"SELECT id FROM t LATERAL VIEW EXPLODE(list) AS":                "expected a column name after AS, found end of the statement",
		"SELECT id FROM t LATERAL VIEW EXPLODE(m) AS k, v":              "EXPLODE gives one column",
		"SELECT id FROM t LATERAL VIEW EXPLODE(lst) AS x":               "can't find field [lst]; did you mean list?",
		"SELECT lists FROM t LATERAL VIEW EXPLODE(list) AS y":           "can't find field [lists]",
		"SELECT id FROM t WHERE id > 1 LATERAL VIEW EXPLODE(list) AS y": "LATERAL",
	} {
		_, err := transformtest.Open(t, "Sql", postsTable(t), "query = \""+query+"\"")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n  got  %v\n  want %s", query, err, want)
		}
	}
}
