package jdbctest

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

var update = flag.Bool("update", false, "write the files in testdata anew, with their comments")

// Part is a part of a database's SQL, by name.
type Part struct{ Name, Text string }

// CompareProducts compares the SQL of each database with the files in testdata/products, or rewrites them with -update.
func CompareProducts(t *testing.T, partsOf func(*testing.T, jdbcurl.Product) []Part) {
	parents := map[bool][]Part{true: partsOf(t, jdbcurl.MySQL), false: partsOf(t, jdbcurl.PostgreSQL)}
	for _, product := range jdbcurl.Products {
		parent := parents[product.MySQLProtocol()]
		isParent := product == jdbcurl.MySQL || product == jdbcurl.PostgreSQL
		var differs []Part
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
			if !isParent && !strings.Contains(notes[p.Name], "https://") {
				t.Errorf("%s: the part %q cites no page", file, p.Name)
			}
			fmt.Fprintf(&out, "\n== %s\n%s%s\n", p.Name, notes[p.Name], p.Text)
		}
		if *update {
			if err := os.WriteFile(file, []byte(out.String()), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if out.String() != string(old) {
			t.Errorf("%s does not have the SQL of %s. Look at the difference after: go test -run Products -update", file, product)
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

// ProductURL returns a URL with the protocol of a database, at which nothing listens.
func ProductURL(product jdbcurl.Product) string {
	scheme := "postgresql"
	if product.MySQLProtocol() {
		scheme = "mysql"
	}
	return "jdbc:" + scheme + "://127.0.0.1:1/shop?user=u"
}

// OrdersTable returns the table whose SQL the files in testdata/products have.
func OrdersTable() *record.Schema {
	in := SchemaOf("line int", "id string", "name string", "price decimal(10,2)", "at timestamp(3)")
	in.Comment, in.Columns[2].Comment = "All orders", "Who ordered"
	length := int64(40)
	in.Columns[1].Length = &length
	in.Columns[0].NotNull = true
	in.Columns[1].NotNull = true
	in.Constraints = []record.ConstraintKey{{Name: "by_name", Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "name"}}},
		{Name: "by_time", Kind: record.IndexKey, Columns: []record.KeyColumn{{Name: "at", Sort: "DESC"}}}}
	return in
}
