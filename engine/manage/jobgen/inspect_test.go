package jobgen_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	_ "seikan/engine/connector/localfile"
	_ "seikan/engine/connector/s3file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// write creates files, whose names are the keys, and returns their folder.
func write(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func packed(t *testing.T, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := w.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestAnUploadMayBeAnArchiveWithOneTable(t *testing.T) {
	t.Parallel()
	inspect := func(second string) (*jobgen.Inspection, error) {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		err := z.AddFS(fstest.MapFS{"a.csv": {Data: []byte("id,city\n1,Osaka\n")}, "b.csv": {Data: []byte(second)}})
		if err = errors.Join(err, z.Close()); err != nil {
			t.Fatal(err)
		}
		read := func(context.Context, string) ([]byte, error) { return b.Bytes(), nil }
		place, _ := jobgen.Uploaded(plugin.UploadPrefix+"ID/shop.zip", plugin.Job{Services: plugin.Services{ReadUpload: read}})
		return jobgen.FileReading{}.Inspect(t.Context(), place)
	}
	found, err := inspect("id,city\n2,Nara\n")
	rows := 0
	if err == nil {
		err = found.ReadAll(t.Context(), func(b *record.Batch) { rows += b.Rows() }, func(err error) { t.Error(err) })
	}
	if err != nil || rows != 2 {
		t.Errorf("%d rows: %v", rows, err)
	}
	if _, err := inspect("sku,price\nx,5\n"); err == nil || !strings.Contains(err.Error(), "upload the files of one table:\n  a.csv") {
		t.Errorf("several tables: %v", err)
	}
}

func TestOptionsOfFiles(t *testing.T) {
	t.Parallel()
	const table = "id,city,price\n1,Osaka,120.50\n2,Nara,8.25\n"
	const fields = `schema{fields{id="bigint" city="string" price="decimal(18,2)"}}`
	for name, c := range map[string]struct{ text, want string }{
		"a.csv":    {table, `file_format_type="csv" skip_header_row_number=1 ` + fields},
		"a.csv.gz": {packed(t, table), `file_format_type="csv" skip_header_row_number=1 ` + fields},
		"a.tsv":    {strings.ReplaceAll(table, ",", "\t"), `file_format_type="csv" field_delimiter="\t" skip_header_row_number=1 ` + fields},
		"excel.csv": {"\xef\xbb\xbfsep=;\r\n" + strings.ReplaceAll(table, ",", ";"),
			`file_format_type="csv" field_delimiter=";" skip_header_row_number=2 ` + fields},
		"german.csv": {"Umsatz;;\n\nNr;Stadt;Datum\n00123;K\xf6ln;31.12.2024\n00124;M\xfcnchen;01.01.2025\n",
			`encoding="windows-1252" file_format_type="csv" field_delimiter=";" skip_header_row_number=3 column_formats=[{column="Datum" date_format="dd.MM.yyyy"}] schema{fields{Nr="string" Stadt="string" Datum="date"}}`},
		"amounts.csv": {"Nr;Betrag\n1;1.234,50\n2;12,00\n", `file_format_type="csv" field_delimiter=";" skip_header_row_number=1 column_formats=[{column="Betrag" decimal_separator="," thousands_separator="."}] schema{fields{Nr="bigint" Betrag="decimal(18,2)"}}`},
		"chinese.csv": {"id,\xb3\xc7\xca\xd0\n1,\xb1\xb1\xbe\xa9\n", `encoding="GBK" file_format_type="csv" skip_header_row_number=1 schema{fields{id="bigint" "城市"="string"}}`},
		"plain.csv":   {"1,Osaka,x\n2,Nara,y\n", `file_format_type="csv" schema{fields{column1="bigint" column2="string" column3="string"}}`},
		"notes.txt":   {"just a line\nand another, with a comma\n", `file_format_type="text"`},
		"hive":        {"1\x01a\n2\x01\\N\n", `file_format_type="text" schema{fields{column1="bigint" column2="string"}}`},
		"a.jsonl": {`{"id":1,"who":{"name":"Ann"},"n":[1,2],"x":null}` + "\n" + `{"id":2,"who":{"name":"Bob","age":3},"n":[],"at":"2024-01-31"}`,
			`file_format_type="json" schema{fields{id="bigint" who{name="string" age="bigint"} n="array<bigint>" x="string" at="date"}}`},
		"list.json": {`[{"id":1},{"id":2.5}]`, `file_format_type="json" schema{fields{id="double"}}`},
		"a.xml": {`<?xml version="1.0"?><orders><made by="x"/><order no="1"><city>Osaka</city><day>31.12.2024</day><line><sku>a</sku></line><line><sku>b</sku></line></order>
<order no="2"><city>Nara</city><day>01.01.2025</day></order></orders>`,
			`file_format_type="xml" xml_row_tag="order" xml_use_attr_format=false column_formats=[{column="day" date_format="dd.MM.yyyy"}] schema{fields{no="bigint" city="string" day="date"}}`},
		"track.xml": {`<gpx xmlns="x" version="1.1"><trk><name>t</name><trkseg><trkpt lat="1.5" lon="2.5"/><trkpt lat="1.6" lon="2.6"/></trkseg></trk></gpx>`,
			`file_format_type="xml" xml_row_tag="trkpt" xml_use_attr_format=true schema{fields{lat="double" lon="double"}}`},
		"one.xml":     {`<all><row><id>7</id><name>x</name></row></all>`, `file_format_type="xml" xml_row_tag="row" xml_use_attr_format=false schema{fields{id="bigint" name="string"}}`},
		"marked.xml":  {`<all><row><n>7</n><m>1</m></row><row><n>NA</n><m>2</m></row></all>`, `file_format_type="xml" xml_row_tag="row" xml_use_attr_format=false column_formats=[{column="n" null_format="NA"}] schema{fields{n="bigint" m="bigint"}}`},
		"syslog.txt":  {"<34>Oct 11 su failed\n<35>Oct 12 su failed\n", `file_format_type="text"`},
		"answer.json": {`{"total":2,"data":[{"id":"07"},{"id":"08"}]}`, `file_format_type="json" json_row_field="data" schema{fields{id="string"}}`},
	} {
		dir := write(t, map[string]string{name: c.text})
		s, err := jobgen.Inspect(t.Context(), jobgen.Local(filepath.Join(dir, name)), 1<<20, infer.Target{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		s.Block.Fields = s.Block.Fields[1:] // the path
		s.Block.Remove("strictness")
		s.Block.Remove("report_omitted")
		s.Block.Remove("csv_use_header_line")
		if got := conf.Format(s.Block); squeezed(string(got)) != squeezed(c.want) {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func squeezed(text string) string { return strings.Join(strings.Fields(text), "") }

func TestFilesAreCompared(t *testing.T) {
	t.Parallel()
	dir := write(t, map[string]string{
		"2023.csv": "id,city\n1,Osaka\n", "2024.csv": "id;city;price\n2;Nara;1.50\n", "README.md": "The exports of two years.\n",
	})
	s, err := jobgen.Inspect(t.Context(), jobgen.Local(dir), 1<<20, infer.Target{})
	if err != nil {
		t.Fatal(err)
	}
	got := string(conf.Format(s.Block))
	for _, part := range []string{`filename_extension = ".csv"`, `price = "decimal(18,2)"`} {
		if !strings.Contains(got, part) {
			t.Errorf("no %s in\n%s", part, got)
		}
	}
	if notes := fmt.Sprint(s.Notes); strings.Contains(got, "field_delimiter") || !strings.Contains(notes, "2024.csv also has price") || !strings.Contains(notes, "README.md is a text file") {
		t.Errorf("%s\n%s", got, notes)
	}
	dir = write(t, map[string]string{"orders.csv": "id,city\n1,Osaka\n", "people.csv": "name,age\nAnn,30\n"})
	if s, err = jobgen.Inspect(t.Context(), jobgen.Local(dir), 1<<20, infer.Target{}); err != nil || len(s.Parts) != 2 || !strings.Contains(s.Parts[1], "people.csv: csv, name, age") {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestParseEndpoint(t *testing.T) {
	t.Parallel()
	dir := write(t, map[string]string{"shop": ""})
	type place struct {
		Path, URL, Table string
		Stream           bool
	}
	for text, want := range map[string]place{
		"postgresql+psycopg2://h/shop/t":     {URL: "jdbc:postgresql://h/shop", Table: "t"},
		"-":                                  {Stream: true},
		"a/b.csv":                            {Path: "a/b.csv"},
		"s3://bucket/a/b.csv":                {Path: "/a/b.csv"},
		"sqlite:new.db":                      {URL: "jdbc:sqlite:new.db"},
		"sqlite:new.db/orders":               {URL: "jdbc:sqlite:new.db", Table: "orders"},
		"sqlite:" + dir + "/shop":            {URL: "jdbc:sqlite:" + dir + "/shop"},
		"jdbc:sqlite:" + dir + "/shop/t?a=b": {URL: "jdbc:sqlite:" + dir + "/shop?a=b", Table: "t"},
		"sqlite:" + dir + "/new":             {URL: "jdbc:sqlite:" + dir + "/new"},
		"postgres://ann@h:1/shop/s.t?ssl=1":  {URL: "jdbc:postgresql://ann@h:1/shop?ssl=1", Table: "s.t"},
		"jdbc:mysql://h/shop":                {URL: "jdbc:mysql://h/shop"},
	} {
		if got, err := jobgen.ParseEndpoint(text); err != nil || (place{got.Path, got.URL, got.Table, got.Stream}) != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "sqlite:", "s3://", "gs://bucket/a", "duckdb:a.db", "jdbc:h2:mem:a;password=a#b"} {
		if got, err := jobgen.ParseEndpoint(text); err == nil {
			t.Errorf("%q: %+v", text, got)
		}
	}
}
