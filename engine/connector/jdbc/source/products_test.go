package source

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TestReadingSQLOfProducts compares the SQL of each database with testdata/products. The files of databases that imitate
// another one have only what differs.
func TestReadingSQLOfProducts(t *testing.T) {
	jdbctest.CompareProducts(t, func(t *testing.T, product jdbcurl.Product) []jdbctest.Part {
		values := jdbctest.Options(t, Spec(), jdbctest.ProductURL(product), fmt.Sprintf("compatible_mode = %q", product))
		_, d, err := connection.Parse(jdbctest.Job(t), values, false)
		if err != nil {
			t.Fatal(err)
		}
		return []jdbctest.Part{{Name: "read on", Text: readOn(t, d, jdbctest.OrdersTable())}, {Name: "ranges of text", Text: d.Hash("name", 10)}}
	})
}

// readOn returns the SELECT that continues after a row.
func readOn(t *testing.T, d dialect.Dialect, in *record.Schema) string {
	key := []orderColumn{{name: "id", typ: record.Of(record.String), index: 1}, {name: "line", typ: record.Of(record.Int), index: 0}}
	table := &table{schema: in, from: d.Table(record.TablePath{Table: "orders"}) + " tmp", key: key, unique: true, column: &key[0]}
	token, err := json.Marshal(positionToken{Key: []storedValue{{"b7"}, {int64(3)}}, Same: 1})
	if err != nil {
		t.Fatal(err)
	}
	r := &splitReader{reader: &reader{source: &Source{dialect: d}}, table: table, order: slices.Clone(key), split: plugin.Split{Data: []byte("{}"), At: record.Position{Rows: 9, Token: token}}}
	text, args, _, err := r.statement()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(text, " ", args)
}
