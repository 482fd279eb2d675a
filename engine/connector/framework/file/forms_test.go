package file_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pqfile "github.com/apache/arrow-go/v18/parquet/file"

	"seikan/engine/connector/framework/file"
	"seikan/engine/format/formattest"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const (
	someUUID = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5b"
	someRow  = someUUID + "|{\"a\":\n 1.10}|2024-03-01 02:00:00"
	jsonOut  = "path = \"$DIR/out\", file_format_type = json\n"

	compatibleLine = `{"key":"` + someUUID + `","doc":"{\"a\":\n 1.10}","at":"2024-03-01T02:00:00"}` + "\n"
	nativeLine     = `{"key":"` + someUUID + `","doc":{"a":1.10},"at":"2024-02-29T18:00:00Z"}` + "\n"
)

var eastOfUTC = time.FixedZone("+08:00", 8*3600)

// meaningful returns a table with a column for each meaning that has two forms.
func meaningful(t *testing.T) *record.Schema {
	table := formattest.Schema(t, "key string", "doc string", "at timestamp")
	table.Columns[0].Content = record.UUID
	table.Columns[1].Content = record.JSON
	table.Columns[2].Zone = eastOfUTC
	return table
}

type jobNotes map[notekey.Key]string

func (n jobNotes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n jobNotes) Set(_ context.Context, key notekey.Key, text string) error {
	n[key] = text
	return nil
}

// typedJob is a job with one file sink.
type typedJob struct {
	table        *record.Schema
	dir, options string
	native       bool
	task         plugin.Task
	rejected     []string
}

func newTypedJob(t *testing.T, dir, options string, native bool) *typedJob {
	j := &typedJob{table: meaningful(t), dir: dir, options: options, native: native, task: plugintest.Task(t, 1)}
	j.task.Notes = jobNotes{}
	j.task.RunID = fmt.Sprint("run", len(tree(t, dir)))
	j.task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		j.rejected = append(j.rejected, row.Err.Error())
		return nil
	}
	return j
}

// sink returns a new sink, as each node makes its own.
func (j *typedJob) sink(t *testing.T) plugin.Sink {
	t.Helper()
	f, _ := plugin.FindSink("localfile")
	opts, err := parse(t, f.Spec, j.dir, j.options+"\ntmp_path = \"$DIR/tmp\"")
	if err != nil {
		t.Fatal(err)
	}
	s, err := f.New(t.Context(), plugin.Job{ID: "1", Log: j.task.Log, NativeTypes: j.native}, j.table, opts)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (j *typedJob) prepare(t *testing.T) {
	t.Helper()
	if err := j.sink(t).(plugin.TablePreparer).PrepareTable(t.Context(), j.task); err != nil {
		t.Fatal(err)
	}
}

// write returns the content of the one file that it writes.
func (j *typedJob) write(t *testing.T, rows ...string) string {
	t.Helper()
	before, s := tree(t, j.dir), j.sink(t)
	w, err := plugin.OpenWriter(t.Context(), s, j.task, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write(t.Context(), 0, formattest.Batch(t, j.table, rows...)); err != nil {
		t.Fatal(err)
	}
	finish(t, s, w, j.task)
	for name, content := range tree(t, j.dir) {
		if _, old := before[name]; !old {
			return content
		}
	}
	t.Fatal("no file was written")
	return ""
}

func (j *typedJob) run(t *testing.T, rows ...string) string {
	t.Helper()
	j.prepare(t)
	return j.write(t, rows...)
}

// reported returns the columns that have a difference.
func (j *typedJob) reported(code report.Code) string {
	var columns []string
	for _, d := range j.task.Differences.List() {
		if d.Code == code {
			columns = append(columns, d.Column)
		}
	}
	slices.Sort(columns)
	return strings.Join(columns, " ")
}

func TestJSONFilesKeepTheFormsOfTheirDirectory(t *testing.T) {
	t.Parallel()
	const (
		nulls    = `{"key":null,"doc":null,"at":null}` + "\n"
		oneFile  = "custom_filename = true, file_name_expression = rows, is_enable_transaction = false, single_file_mode = true\n"
		byKey    = "have_partition = true, partition_by = [key], is_partition_field_write_in_file = true"
		replacer = `path = "$DIR/out/` + file.ReplacementPrefix + `x"`
	)
	withDoc := func(line, doc string) string { return `{"doc":` + doc + line[strings.Index(line, `,"at"`):] }
	tooMany := map[string]string{}
	for i := range 9 {
		tooMany[fmt.Sprint(i, ".json")] = nulls
	}
	for name, c := range map[string]struct {
		files            map[string]string
		options          string
		native, isNative bool
	}{
		"new, native":        {nil, "", true, true},
		"new, compatible":    {nil, "", false, false},
		"old":                {map[string]string{"a.json": compatibleLine}, "", true, false},
		"old, after nulls":   {map[string]string{"a.json": nulls + compatibleLine, "b.json": nulls}, "", true, false},
		"old, replaced":      {map[string]string{"a.json": compatibleLine}, "data_save_mode = DROP_DATA", true, false},
		"old partition":      {map[string]string{"key=1/a.json": compatibleLine}, byKey, true, false},
		"old single file":    {map[string]string{"rows.json": compatibleLine}, oneFile + replacer, true, false},
		"old, other text":    {map[string]string{"a.json": `{"doc":"{}","at":"NZ"}` + "\n"}, "", true, false},
		"old scalar":         {map[string]string{"a.json": withDoc(compatibleLine, `"1"`)}, "", true, false},
		"native":             {map[string]string{"a.json": nulls + nativeLine}, "", false, true},
		"embedded string":    {map[string]string{"a.json": withDoc(nativeLine, `"a"`)}, "", false, true},
		"embedded JSON text": {map[string]string{"a.json": withDoc(nativeLine, `"{}"`) + nativeLine}, "", false, true},
		"only nulls":         {map[string]string{"a.json": nulls}, "", true, true},
		"too many nulls":     {tooMany, "", true, false},
		"damaged":            {map[string]string{"a.json": "{"}, "", true, false},
		"other formats":      {map[string]string{"a.csv": "1", "sub/a.json": compatibleLine}, "", true, true},
		"other single file":  {map[string]string{"other.json": compatibleLine}, oneFile, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			put(t, filepath.Join(dir, "out"), c.files)
			j := newTypedJob(t, dir, jsonOut+c.options, c.native)
			want, poorer := compatibleLine, "at doc"
			if c.isNative {
				want, poorer = nativeLine, ""
			}
			if got := j.run(t, someRow); got != want || j.reported(report.TypePoorer) != poorer {
				t.Errorf("wrote %s and reported %q, want %s and %q", got, j.reported(report.TypePoorer), want, poorer)
			}
		})
	}
}

func TestEmbeddedStringsThatLookLikeJSONKeepTheirForm(t *testing.T) {
	t.Parallel()
	for doc, want := range map[string]string{`"123"`: "\t" + `"123"`, `"{}"`: "\t" + `"{}"`, `"a"`: `"a"`} {
		dir := t.TempDir()
		for _, native := range []bool{true, true, false} {
			got := newTypedJob(t, dir, jsonOut, native).run(t, "∅|"+doc+"|∅")
			equal(t, []string{got}, []string{`{"key":null,"doc":` + want + `,"at":null}` + "\n"})
		}
	}
}

func TestJSONValuesInArraysAreReported(t *testing.T) {
	t.Parallel()
	j := newTypedJob(t, t.TempDir(), jsonOut, true)
	j.table = formattest.Schema(t, "docs array<string>", "texts array<string>")
	j.table.Columns[0].Content = record.JSON
	j.prepare(t)
	equal(t, []string{j.reported(report.TypePoorer)}, []string{"docs"})
}

func TestWritersFollowTheSaveModes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j := newTypedJob(t, dir, jsonOut, true)
	j.prepare(t)
	put(t, dir, map[string]string{"out/later.json": compatibleLine})
	equal(t, []string{j.write(t, someRow)}, []string{nativeLine})

	restored := newTypedJob(t, t.TempDir(), jsonOut, true) // from a release that left no note
	equal(t, []string{restored.write(t, someRow)}, []string{compatibleLine})
}

func TestParquetFilesKeepTheFormsOfTheirDirectory(t *testing.T) {
	t.Parallel()
	for first, want := range map[bool]string{true: "UUID JSON true", false: "String String false"} {
		dir := t.TempDir()
		for _, native := range []bool{first, !first} {
			j := newTypedJob(t, dir, `path = "$DIR/out", file_format_type = parquet`, native)
			r, err := pqfile.NewParquetReader(bytes.NewReader([]byte(j.run(t, someRow))))
			if err != nil {
				t.Fatal(err)
			}
			column := r.MetaData().Schema.Column
			adjusted := strings.Contains(column(2).LogicalType().String(), "isAdjustedToUTC=true")
			got := fmt.Sprintf("%s %s %t", column(0).LogicalType(), column(1).LogicalType(), adjusted)
			if poorer := j.reported(report.TypePoorer); got != want || (poorer == "") != first {
				t.Errorf("native %t after %t: %s, reported %q; want %s", native, first, got, poorer, want)
			}
		}
	}
}

func TestParquetSourceHasTheContentOnWhichFilesAgree(t *testing.T) {
	t.Parallel()
	const options = `path = "$DIR/out", file_format_type = parquet`
	dir := t.TempDir()
	contents := func(more string) string {
		columns := mustSource(t, dir, options+more).Tables()[0].Columns
		return fmt.Sprintf("%s,%s", columns[0].Content, columns[1].Content)
	}
	newTypedJob(t, dir, options, true).run(t, someRow)
	declared := contents(", schema { fields { key = string, doc = string } }")
	native := contents("")
	put(t, dir, map[string]string{"out/old.parquet": newTypedJob(t, t.TempDir(), options, false).run(t, someRow)})
	equal(t, []string{native, declared, contents("")}, []string{"uuid,json", ",", ","})
}

type zoneKeeper interface {
	KeptZones(ctx context.Context) (map[string]*time.Location, error)
}

func TestInstantsStayLocalTimesWhereTheyWere(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"csv", "text", "json", "xml, xml_use_attr_format = false", "excel", "orc", "parquet"} {
		for _, old := range []bool{true, false} {
			dir, options := t.TempDir(), `path = "$DIR/out", file_format_type = `+format
			var files []string
			for _, local := range []bool{old, false} {
				j, row := newTypedJob(t, dir, options, !local), "2024-03-01 02:00:00"
				j.table = formattest.Schema(t, "at timestamp")
				if !local {
					j.table = formattest.Schema(t, "at timestamp_tz")
					j.table.Columns[0].LocalZone = eastOfUTC
					row = "2024-02-29T18:00:00Z"
				}
				files = append(files, j.run(t, row))
				zones, err := j.sink(t).(zoneKeeper).KeptZones(t.Context())
				if kept := zones["at"] == eastOfUTC; err != nil || kept != (old && !local) {
					t.Errorf("%s, begun with local times %t: the kept zones are %v: %v", format, old, zones, err)
				}
			}
			if files[0] != files[1] {
				t.Errorf("%s, begun with local times %t: %q differs from %q", format, old, files[1], files[0])
			}
		}
	}
}

func TestNativeTypesRejectMalformedTexts(t *testing.T) {
	t.Parallel()
	for format, want := range map[string][]string{"json": {"is not JSON"}, "parquet": {"is not a UUID", "is not JSON"}} {
		j := newTypedJob(t, t.TempDir(), `path = "$DIR/out", file_format_type = `+format, true)
		j.run(t, "x|1|∅", "∅|{a}|∅", "∅|null|∅", someRow)
		if !slices.EqualFunc(j.rejected, want, strings.Contains) {
			t.Errorf("%s: rejected %q, want %q", format, j.rejected, want)
		}
		if nulled := j.reported(report.ValuesNulled); (nulled == "doc") != (format == "json") {
			t.Errorf("%s: JSON's null is reported for %q", format, nulled)
		}
	}
}

func TestEmbeddedValuesAreReadAsJSON(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	lines := `{"doc":"a\n"}` + "\n" + `{"doc":[1.10, {"$oid": "1"}]}` + "\n" + `{"doc":{"$oid":"1"}}` + "\n"
	if err := os.WriteFile(filepath.Join(dir, "in.json"), []byte(lines), 0o644); err != nil {
		t.Fatal(err)
	}
	const options = "file_format_type = json, schema { fields { doc = string } }\n" +
		"column_formats = [{ column = doc, as_json = true }]"
	rows, _ := readReporting(t, dir, options)
	content := mustSource(t, dir, `path = "$DIR", `+options).Tables()[0].Columns[0].Content
	equal(t, []string{rows, string(content)}, []string{`"a\n" [1.10,{"$oid":"1"}] {"$oid":"1"}`, "json"})
}

func TestLimitsFollowTheFormat(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]string{
		"csv": "0 digits, until , infinite true",
		`csv, datetime_format = "yyyy-MM-dd'T'HH:mm:ss.SSS"`: "3 digits, until , infinite true",
		"json":    "9 digits, until , infinite true", // as strings
		"parquet": "9 digits, until , infinite true",
		"excel":   "3 digits, until 9999-12-31 23:59:59.999, infinite false",
	} {
		table := formattest.Schema(t, "at timestamp", "x double")
		s := mustSink(t, table, t.TempDir(), `path = "$DIR/out", file_format_type = `+options)
		limits, err := s.(plugin.LimitedSink).Limits(t.Context(), plugintest.Task(t, 1), table)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%d digits, until %s, infinite %t", limits[0].Precision.Scale, limits[0].Max, limits[1].Infinite)
		if got != want {
			t.Errorf("%s: %s, want %s", options, got, want)
		}
	}
}
