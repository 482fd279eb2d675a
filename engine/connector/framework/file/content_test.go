package file_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/gzip"
	"golang.org/x/text/encoding/unicode"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/filetest"
	"seikan/engine/connector/localfile"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// inbox is a job that loads the new rows of one file.
type inbox struct {
	*testing.T
	filetest.History
	dir, options string
	job          plugin.Job
	task         plugin.Task
	sent         int64
	opened       atomic.Int64
	isObject     bool // the files have a Version
}

const (
	twoColumns = "schema { fields { id = int, name = string } }\n"
	asCSV      = twoColumns + "file_format_type = csv\n"
	asJSON     = twoColumns + "file_format_type = json\n"
	hasChanged = "has changed since an earlier run delivered it"
)

func newInbox(t *testing.T, options string) *inbox {
	i := &inbox{T: t, dir: t.TempDir(), options: options, task: plugintest.Task(t, 1)}
	i.job = plugin.Job{ID: "1", Log: i.task.Log}
	i.task.History = &i.History
	i.task.Notes = inboxNotes{i}
	i.task.Differences = &report.Set{}
	return i
}

// inboxNotes applies a revision to the claim at once, which the engine does at the end of the run.
type inboxNotes struct{ *inbox }

func (inboxNotes) Get(context.Context, notekey.Key) (string, error) { return "", nil }

func (n inboxNotes) Set(_ context.Context, note notekey.Key, version string) error {
	for key := range n.Reserved {
		if notekey.Revised(key) == note {
			n.Reserved[key] = version
		}
	}
	return nil
}

// inboxSystem counts how often files are opened.
type inboxSystem struct {
	file.System
	inbox *inbox
}

func (s inboxSystem) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	s.inbox.opened.Add(1)
	return s.System.Open(ctx, name)
}

func (s inboxSystem) ReadDir(ctx context.Context, dir string) ([]file.Info, error) {
	all, err := s.System.ReadDir(ctx, dir)
	for i := range all {
		if text, err := os.ReadFile(all[i].Path); err == nil && s.inbox.isObject {
			all[i].Version = file.VersionOf(string(text))
		}
	}
	return all, err
}

// send writes the file with a new time.
func (i *inbox) send(text string) {
	i.Helper()
	put(i, i.dir, map[string]string{"a": text})
	i.sent++
	if err := os.Chtimes(filepath.Join(i.dir, "a"), time.Time{}, time.Unix(i.sent, 0)); err != nil {
		i.Fatal(err)
	}
}

func (i *inbox) source() plugin.Source {
	i.Helper()
	c := file.Connector{Name: "Inbox"}
	c.Open = func(context.Context, plugin.Job, *option.Values) (file.System, error) {
		return inboxSystem{localfile.System{}, i}, nil
	}
	factory := file.SourceFactory(c)
	opts, err := parse(i, factory.Spec, i.dir, i.options+"\npath = \"$DIR\"\ndiscovery_mode = new")
	if err != nil {
		i.Fatal(err)
	}
	s, err := factory.New(i.Context(), i.job, opts)
	if err != nil {
		i.Fatal(err)
	}
	i.opened.Store(0) // a format looks at the first file for its columns
	return s
}

// expect runs the job. want has the rows without their kind, or hasChanged.
func (i *inbox) expect(want string) {
	i.Helper()
	rows, err := i.History.Run(i.Context(), i.source(), i.task)
	if want == hasChanged {
		wrong(i.T, err, hasChanged)
		return
	}
	if got := strings.ReplaceAll(strings.Join(rows, " "), "+I|", ""); err != nil || got != want {
		i.Errorf("got the rows %q and the error %v, want %q", got, err, want)
	}
}

func (i *inbox) expectNoRead() {
	i.Helper()
	i.expect("")
	if n := i.opened.Load(); n > 0 {
		i.Errorf("a delivered file was opened %d times", n)
	}
}

func (i *inbox) expectNoDifference() {
	i.Helper()
	if found := i.task.Differences.List(); len(found) > 0 {
		i.Errorf("got the differences %v", found)
	}
}

func gzipMember(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write([]byte(text))
	z.Close()
	return b.String()
}

func inUTF16(text string) string {
	encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String(text)
	return encoded
}

func TestAGrownFileDeliversItsNewRowsUnlessAnEarlierRowChanges(t *testing.T) {
	t.Parallel()
	const asXML = twoColumns + "file_format_type = xml, xml_row_tag = r, xml_use_attr_format = true"
	for name, c := range map[string]struct{ options, first, added, want string }{
		"header":                 {asCSV, "name,id\na,1\n", "b,2\n", "2|b"},
		"only a header":          {asCSV, "name,id", "\nb,2\n", "2|b"},
		"skipped lines":          {asCSV + "skip_header_row_number = 2", "title\nid,name\n1,a\n", "2,b\n", "2|b"},
		"byte order mark":        {asCSV, "\xef\xbb\xbfid,name\r\n1,é\r\n", "2,ü\r\n", "2|ü"},
		"line end added":         {asCSV, "1,a", "\n2,b", "2|b"},
		"line end completed":     {asCSV, "1,a\r\n2,b\r", "\n3,c\r\n", "3|c"},
		"only a line end":        {asCSV, "1,a", "\n", ""},
		"carriage returns":       {asCSV, "1,a\r2,b\r", "3,c\r", "3|c"},
		"quoted line breaks":     {asCSV, "1,\"a\n2,x\"\n", "3,\"c\nd\"\n", "3|c\nd"},
		"quote closed later":     {asCSV, "1,a\n2,\"b\n", "3,c\"\n", hasChanged},
		"first escaped quote":    {asCSV, "1,a\n", `2,"x\"y"` + "\n", `2|x"y`},
		"escape in an old row":   {asCSV, `1,"a\\b"` + "\n", `2,"x\"y"` + "\n", hasChanged},
		"row delimiter":          {asCSV + `row_delimiter = "||"`, "1,a||", "2,b||", "2|b"},
		"UTF-16":                 {asCSV, inUTF16("\ufeffid,name\n1,大阪\n"), inUTF16("2,奈良\n"), "2|奈良"},
		"GBK":                    {asCSV + "encoding = GBK", "1,\xb4\xf3\n", "2,\xd0\xa1\n", "2|小"},
		"gzip members":           {asCSV, gzipMember("id,name\n1,a\n"), gzipMember("2,b\n"), "2|b"},
		"gzip by option":         {asCSV + "compress_codec = gzip", gzipMember("1,a\n"), gzipMember("2,b\n"), "2|b"},
		"text":                   {"file_format_type = text", "one\ntwo", "\nthree\n", "three"},
		"JSON lines":             {asJSON, `{"id":1,"name":"a"}`, "\n" + `{"id":2,"name":"b"}` + "\n", "2|b"},
		"JSON arrays":            {asJSON, `[{"id":1,"name":"a"}]`, "\n" + `[{"id":2,"name":"b"}]`, "2|b"},
		"a format without lines": {asXML, `<all><r id="1" name="a"/></all>`, "\n", hasChanged},
	} {
		t.Run(name, func(t *testing.T) {
			i := newInbox(t, c.options)
			i.task.Dirty = func(context.Context, plugin.DirtyRow) error { return nil }
			i.send(c.first)
			if _, err := i.History.Run(t.Context(), i.source(), i.task); err != nil {
				t.Fatal(err)
			}
			i.send(c.first)
			i.expect("")
			i.expectNoRead()
			i.send(c.first + c.added)
			i.expect(c.want)
			if c.want != hasChanged {
				i.expectNoRead()
				i.expectNoDifference()
			}
		})
	}
}

func TestAFileThatGrowsByteByByteRepeatsNoRow(t *testing.T) {
	t.Parallel()
	const text = "a\r\n\r\nb\r\nc\nd\n"
	i := newInbox(t, "file_format_type = text")
	var all []string
	for n := 3; n <= len(text); n++ {
		i.send(text[:n])
		rows, err := i.History.Run(t.Context(), i.source(), i.task)
		if err != nil {
			t.Fatalf("%q: %v", text[:n], err)
		}
		all = append(all, rows...)
	}
	whole, err := new(filetest.History).Run(t.Context(), i.source(), i.task)
	if err != nil {
		t.Fatal(err)
	}
	equal(t, all, whole)
}

func TestOtherChangesFollowTheOption(t *testing.T) {
	t.Parallel()
	for _, changed := range []string{"1,a\n2,x\n", "1,a\n", "1,a\n3,c\n2,b\n"} {
		i := newInbox(t, asCSV)
		i.send("1,a\n2,b\n")
		i.expect("1|a 2|b")
		i.send(changed)
		i.expect(hasChanged)
		i.options = asCSV + "on_changed_file = skip"
		i.expectNoRead()
		i.expectNoDifference()

		i.options = asCSV + "on_changed_file = read"
		i.expect(strings.ReplaceAll(strings.Join(strings.Fields(changed), " "), ",", "|"))
		i.send(changed + "4,d\n")
		i.expect("4|d")
		found := i.task.Differences.List()
		if len(found) != 1 || found[0].Code != report.RowsRepeated || found[0].Count != int64(strings.Count(changed, "\n")) {
			t.Errorf("%q: got the differences %v", changed, found)
		}

		i.send(changed + "4,d\n5,e\n")
		i.options = asCSV + "on_changed_file = skip"
		i.expectNoRead()
	}
}

func TestAListOfRelease050ProvesNothingAndRepeatsNothing(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.job.OldestRelease = "0.5.0"
	i.send("1,a\n")
	i.expect("1|a")
	for _, version := range i.Delivered {
		if version != "4 1000000000" {
			t.Errorf("a node of 0.5.0 would take the version %q for a change", version)
		}
	}
	i.job.OldestRelease = ""
	i.expectNoRead()
	i.send("1,a\n")
	i.expect(hasChanged)
}

func TestAnObjectOfRelease050IsRecognizedByItsListing(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.isObject = true
	i.job.OldestRelease = "0.5.0"
	i.send("1,a\n")
	i.expect("1|a")
	i.job.OldestRelease = ""
	i.expectNoRead()
	i.send("1,a\n")
	i.expectNoRead()
	i.send("1,b\n")
	i.expect(hasChanged)
}

func TestAFileThatChangesAfterItsClaimRepeatsNoRow(t *testing.T) {
	t.Parallel()
	const delivered = "id,name\n1,a\n"
	for name, c := range map[string]struct{ claimed, read, want, next, problem string }{
		"grown":           {claimed: "2,b\n", read: delivered + "2,b\n3,c\n", want: "+I|2|b", next: "3|c 9|z"},
		"row completed":   {claimed: "2,b", read: delivered + "2,bc\n", want: "+I|2|bc", next: "9|z"},
		"row corrected":   {claimed: "x,b\n", read: delivered + "2,b\n", want: "+I|2|b", next: "9|z"},
		"old row changed": {claimed: "2,b\n", read: "id,name\n1,x\n2,b\n", problem: "put back the version"},
	} {
		t.Run(name, func(t *testing.T) {
			i := newInbox(t, asCSV)
			i.send(delivered)
			i.expect("1|a")
			i.send(delivered + c.claimed)
			s := i.source()
			split := splitsOf(t, s, i.task)[0]
			i.send(c.read)
			rows, err := readSplit(t, s, i.task, split)
			if c.problem != "" {
				wrong(t, err, c.problem)
				i.send(delivered + c.claimed)
				rows, err = readSplit(t, s, i.task, split)
				c.want, c.next = "+I|2|b", "9|z"
				c.read = delivered + c.claimed
			}
			if err != nil || !slices.Equal(rows, []string{c.want}) {
				t.Fatalf("got the rows %q and the error %v, want %q", rows, err, c.want)
			}
			i.Finish()
			i.send(c.read + "9,z\n")
			i.expect(c.next)
			i.expectNoDifference()
		})
	}
}

func longRows(from, to int) string {
	var text strings.Builder
	for id := from; id < to; id++ {
		fmt.Fprintf(&text, "%d,\"%s\n\"\n", id, strings.Repeat("x", 1000))
	}
	return text.String()
}

// readChanging runs the job, replaces the file after the first batch, and returns the number of rows.
func (i *inbox) readChanging(text string) (rows int, err error) {
	err = plugin.ReadAll(i.Context(), i.source(), i.task, func(b *record.Batch) error {
		if rows == 0 {
			i.send(text)
		}
		rows += b.Rows()
		return nil
	})
	return rows, err
}

func TestALargeFileThatGrowsWhileItIsReadDeliversEachRowOnce(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.send(longRows(0, 10))
	for _, step := range []struct{ size, rows int }{{30_000, 10}, {30_005, 29_990}, {30_005, 5}} {
		if step.rows > 10 && len(splitsOf(t, i.source(), i.task)) < 2 {
			t.Error("the new rows are not divided among the readers")
		}
		if rows, err := i.readChanging(longRows(0, step.size)); err != nil || rows != step.rows {
			t.Fatalf("got %d rows and the error %v, want %d", rows, err, step.rows)
		}
		i.Finish()
	}
	i.expectNoDifference()
}

func TestAFileThatIsCutOffWhileItIsReadFailsTheRun(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.task.BatchRows = 10
	i.send(longRows(0, 5000))
	_, err := i.readChanging(longRows(0, 10))
	wrong(t, err, "shrank while it was read")
}

func TestAJobOfAnEarlierReleaseKeepsRowsThatLookLikeComments(t *testing.T) {
	t.Parallel()
	for isOld, want := range map[bool]string{true: "# 1 seller|1 other|2", false: "other|2"} {
		i := newInbox(t, "file_format_type = csv, schema { fields { name = string, id = int } }")
		i.job.RanWithout = func(context.Context, release.Feature) (bool, error) { return isOld, nil }
		i.send("# Sales\nname,id\n# 1 seller,1\nother,2\n")
		i.expect(want)
	}
}
