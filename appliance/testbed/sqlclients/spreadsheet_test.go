//go:build sqlclients

package sqlclients_test

import (
	"encoding/csv"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestSpreadsheetRunsNoTextAsFormula opens results with Gnumeric, and compares what its cells show. The first cell proves that
// it would run formulas.
func TestSpreadsheetRunsNoTextAsFormula(t *testing.T) {
	n := start(t)
	const sql = `SELECT '=1+1' AS a, '=HYPERLINK("http://127.0.0.1/","click")' AS b, '981000000247000741' AS c, '订单' AS d, -5 AS e`
	const asText = `=1+1|=HYPERLINK("http://127.0.0.1/","click")|981000000247000741|订单|-5`
	for _, c := range []struct{ format, options, want string }{
		{"csv", "&exact=true", "2|click|981000000247000741|订单|-5"},
		{"csv", "", asText},
		{"csv", "&bom=true", asText},
		{"xlsx", "", asText},
	} {
		status, body := n.call(t, "GET", "/api/v1/sql?format="+c.format+c.options+"&sql="+url.QueryEscape(sql), nil)
		dir := t.TempDir()
		in := filepath.Join(dir, "result."+c.format)
		out := filepath.Join(dir, "shown.csv")
		if err := os.WriteFile(in, body, 0o600); err != nil || status != 200 {
			t.Fatal(status, string(body), err)
		}
		n.run(t, "", nil, tool(t, "SQLCLIENTS_SSCONVERT"), "--export-type=Gnumeric_stf:stf_csv", in, out)
		text, err := os.ReadFile(out)
		if err != nil {
			t.Fatal(err)
		}
		lines, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		if err != nil || len(lines) != 2 || strings.Join(lines[1], "|") != c.want {
			t.Errorf("%s%s: %q, %v, want %s", c.format, c.options, lines, err, c.want)
		}
	}
}
