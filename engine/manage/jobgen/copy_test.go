package jobgen_test

import (
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
)

func TestJobFile(t *testing.T) {
	t.Parallel()
	dir := write(t, map[string]string{"orders.jsonl": `{"id":1,"who":{"name":"Ann","order":2},"n":[1,2]}`})
	from := jobgen.Local(filepath.Join(dir, "orders.jsonl"))
	for _, c := range []struct {
		to    string
		keys  []string
		parts []string
	}{
		{"sqlite:shop.db/orders", []string{"id"}, []string{`fields{id="bigint"who{name="string"order="bigint"}n="string"}`,
			"query=\"selectid,who.nameaswho_name,who.`order`aswho_order,nfromorders\"", `url="jdbc:sqlite:shop.db"`, `table="orders"`, `primary_keys=["id"]`}},
		{"out/a.csv.gz", nil, []string{`who.name`, `path="out"`, `file_name_expression="a"`, `compress_codec="gzip"`, `filename_extension=".csv.gz"`}},
		{"a.parquet", nil, []string{`n="array<bigint>"`, `path="."`, `file_format_type="parquet"`}},
		{"out/", nil, []string{`path="out/"file_format_type="csv"`, `enable_header_write=true}`}},
	} {
		to, err := jobgen.ParseEndpoint(c.to)
		if err != nil {
			t.Fatal(err)
		}
		j, err := jobgen.Copy{Name: "copy", From: from, To: to, WriteRequest: plugin.WriteRequest{Keys: c.keys}}.Print(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", c.to, err)
		}
		text := j.Text
		for _, part := range c.parts {
			if !strings.Contains(squeezed(string(text)), part) {
				t.Errorf("%s: no %s in\n%s", c.to, part, text)
			}
		}
	}
	for to, want := range map[string]string{"a.parquet.gz": "compressed internally", "a.doc": "cannot infer the format"} {
		if _, err := (jobgen.Copy{From: from, To: jobgen.Local(to)}).Print(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", to, err)
		}
	}
	if _, err := (jobgen.Copy{From: from, To: jobgen.Local("a.csv"), WriteRequest: plugin.WriteRequest{Keys: []string{"id"}}}).Print(t.Context()); err == nil {
		t.Error("a file has a key")
	}
}
