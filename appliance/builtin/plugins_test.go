package builtin

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/cli"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

func seikan(t *testing.T, args ...string) string {
	t.Helper()
	var out, errs bytes.Buffer
	if code := cli.Main(append([]string{"seikan"}, args...), strings.NewReader(""), &out, &errs); code != 0 {
		t.Fatalf("seikan %v: exit code %d\n%s", args, code, errs.String())
	}
	return out.String()
}

// TestInitWritesFilesThatParse makes a job file of every source with every sink, and of every
// transform in between, and finds nothing wrong in them.
func TestInitWritesFilesThatParse(t *testing.T) {
	t.Parallel()
	for _, source := range plugin.Specs("source") {
		for _, sink := range plugin.Specs("sink") {
			if seeds.ReleaseCheck() || source.Name == "Jdbc" || sink.Name == "Jdbc" {
				checkStarter(t, seikan(t, "init", source.Name, sink.Name), source, sink)
			}
		}
	}
	fake := spec(t, "source", "FakeSource")
	console := spec(t, "sink", "Console")
	for _, transform := range plugin.Specs("transform") {
		checkStarter(t, seikan(t, "init", "FakeSource", "Console", "-t", transform.Name), fake, transform, console)
	}
}

func spec(t *testing.T, kind, name string) *option.Spec {
	t.Helper()
	for _, s := range plugin.Specs(kind) {
		if s.Name == name {
			return s
		}
	}
	t.Fatalf("no %s %s", kind, name)
	return nil
}

func checkStarter(t *testing.T, text string, specs ...*option.Spec) {
	t.Helper()
	file, err := job.Parse("init.conf", []byte(text), job.Options{})
	if err != nil || len(file.Warnings) > 0 {
		t.Errorf("%s: %v %v\n%s", specs[0].Name, err, file.Warnings, text)
		return
	}
	if _, problems := plan.ParseEnv(file.Env); len(problems) > 0 {
		t.Errorf("env: %v", problems)
	}
	blocks := append(append(append([]*conf.Node{}, file.Source...), file.Transform...), file.Sink...)
	if len(blocks) != len(specs) {
		t.Fatalf("%d plugins for %d", len(blocks), len(specs))
	}
	for i, s := range specs {
		if _, problems := s.Parse(blocks[i]); len(problems) > 0 {
			t.Errorf("%s %s: %v\n%s", s.Kind, s.Name, problems, text)
		}
	}
}

// TestExamplesParse holds every plugin's example against its own options.
func TestExamplesParse(t *testing.T) {
	t.Parallel()
	for _, s := range plugin.Specs("") {
		if s.Example == "" { // one that can only be refused has none
			continue
		}
		v, err := conf.Parse(s.Name, []byte(s.Example), conf.Options{})
		if err != nil || len(v.Fields) != 1 || !strings.EqualFold(v.Fields[0].Key, s.Name) {
			t.Errorf("%s %s: the example is not one block of its name: %v", s.Kind, s.Name, err)
			continue
		}
		if _, problems := s.Parse(v.Fields[0].Value); len(problems) > 0 {
			t.Errorf("%s %s: its example: %v", s.Kind, s.Name, problems)
		}
	}
}

// TestReferencePagesAreUpToDate compares the pages in the manual with what the specs say now;
// `make generate` writes them again.
func TestReferencePagesAreUpToDate(t *testing.T) {
	t.Parallel()
	fresh := t.TempDir()
	kept := filepath.Join("..", "..", "web", "docs", "reference")
	seikan(t, "docs", fresh)
	want, got := pages(t, fresh), pages(t, kept)
	delete(got, "sql-samples.md") // generated and checked by the tests in web/manual
	for name, text := range want {
		if got[name] != text {
			t.Errorf("web/docs/reference/%s is out of date: make generate", name)
		}
	}
	for name := range got {
		if _, ok := want[name]; !ok {
			t.Errorf("web/docs/reference/%s describes nothing in this build", name)
		}
	}
}

func pages(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, path))
		out[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestReferenceRemovesOnlyItsOwnPages keeps what people wrote beside the generated pages.
func TestReferenceRemovesOnlyItsOwnPages(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seikan(t, "docs", dir)
	page, err := os.ReadFile(filepath.Join(dir, "sink", "Console.md"))
	if err != nil {
		t.Fatal(err)
	}
	gone := filepath.Join(dir, "sink", "Gone.md")
	note := filepath.Join(dir, "sink", "note.md")
	for path, text := range map[string]string{gone: string(page), note: "by hand"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	seikan(t, "docs", dir)
	if _, err := os.Stat(gone); err == nil {
		t.Error("the page of a plugin that is gone was kept")
	}
	if _, err := os.Stat(note); err != nil {
		t.Error("a page written by hand was removed")
	}
}

func TestReferenceListsEachOptionOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seikan(t, "docs", dir)
	all := pages(t, dir)
	section := func(page, heading string) string {
		_, text, _ := strings.Cut(all[page], "\n## "+heading+"\n")
		text, _, _ = strings.Cut(text, "\n#")
		return text
	}
	shared := strings.NewReplacer("../file-options.md#reading", section("file-options.md", "Reading"),
		"../file-options.md#writing", section("file-options.md", "Writing"), "../http-options.md#reading", section("http-options.md", "Reading"))
	for _, s := range plugin.Specs("") {
		text := shared.Replace(section(s.Kind+"/"+s.Name+".md", "Options"))
		for _, o := range s.Options {
			if n := strings.Count(text, "\n| `"+o.Key+"` |"); n != 1 {
				t.Errorf("%s %s: its page and the shared one list %s %d times", s.Kind, s.Name, o.Key, n)
			}
		}
	}
	for _, page := range []string{"source/S3File.md", "sink/S3File.md", "source/Jira.md"} {
		if strings.Contains(all[page], "| `encoding` |") {
			t.Errorf("%s repeats a shared option", page)
		}
	}
}

// TestPluginsAreDescribed holds the facts that the reference pages and the console need.
func TestPluginsAreDescribed(t *testing.T) {
	t.Parallel()
	for _, e := range catalog.All() {
		if e.Category == "" {
			t.Errorf("%s %s has no category: add it to engine/plugin/catalog", e.Kind, e.Name)
		}
		if !e.Supported && e.Instead == "" {
			t.Errorf("%s %s is not supported: name an alternative in engine/plugin/catalog", e.Kind, e.Name)
		}
		if e.Spec == nil {
			continue
		}
		if e.Spec.Summary == "" {
			t.Errorf("%s %s has no summary", e.Kind, e.Name)
		}
		if e.Supported == (e.Instead != "") {
			t.Errorf("%s %s: only a plugin without support, and thus without an example, names another", e.Kind, e.Name)
		}
		undescribed(t, e.Kind+" "+e.Name, e.Spec.Options)
	}
	undescribed(t, "env", plan.EnvSpec.Options)
}

func undescribed(t *testing.T, owner string, options []option.Option) {
	for _, o := range options {
		if o.Description() == "" {
			t.Errorf("%s: option %s has no doc", owner, o.Key)
		}
		released := !release.Includes(release.Unreported, o.Since) && release.Includes(release.Current, o.Since)
		if o.Since != "" && !released {
			t.Errorf("%s: option %s has Since %q, which is not after %s and up to release.Current", owner, o.Key, o.Since, release.Unreported)
		}
		undescribed(t, owner+": "+o.Key, o.Fields)
	}
}

func TestDeliveryOfSinks(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]catalog.Delivery{
		"Jdbc":      {Usual: plugin.Ledger, Best: plugin.Ledger},
		"LocalFile": {Usual: plugin.TwoPhaseCommit, Best: plugin.TwoPhaseCommit},
		"Kafka":     {Best: plugin.Ledger, Key: "semantics", Value: "EXACTLY_ONCE"},
		"Doris":     {Best: plugin.TwoPhaseCommit, Key: "sink.enable-2pc", Value: "true"},
		"Console":   {},
	} {
		f, _ := plugin.FindSink(name)
		if got := catalog.DeliveryOf(f); got != want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestReadmeNamesEveryConnector(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	for _, s := range append(plugin.Specs("source"), plugin.Specs("sink")...) {
		if !bytes.Contains(readme, []byte(strings.TrimSuffix(s.Name, "Sink"))) {
			t.Errorf("README.md does not name %s (%v)", s.Name, err)
		}
	}
}

func TestEverySinkDeclaresWhatItImplements(t *testing.T) {
	t.Parallel()
	for _, s := range plugin.Specs("sink") {
		f, _ := plugin.FindSink(s.Name)
		for _, types := range f.Types {
			if err := types.Validate(); err != nil {
				t.Errorf("%s: %v", f.Spec.Name, err)
			}
		}
		if err := f.CheckPromises(); err != nil {
			t.Errorf("sink %s: %v", s.Name, err)
		}
	}
}

func TestWrongUpsertsAreNoticed(t *testing.T) {
	t.Parallel()
	registered, _ := plugin.FindSink("Jdbc")
	for upserts, problem := range map[plugin.UpsertKind]string{"": "upserts are undeclared", plugin.ReplacesRows: "no ReplacingSink"} {
		f := *registered
		f.Upserts = upserts
		if err := f.CheckPromises(); err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("%q: %v", upserts, err)
		}
	}
}

func TestWrongPromisesAreNoticed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sink    string
		terms   plugin.Terms
		problem string
	}{
		{"Jdbc", plugin.Terms{}, "repair is undeclared"},
		{"Jdbc", plugin.NotKept("of a reason"), "repair is denied"},
		{"LocalFile", plugin.Kept(), "repair is promised"},
	} {
		registered, _ := plugin.FindSink(c.sink)
		f := *registered
		f.Promises = f.Promises.With(c.terms, plugin.Repairs)
		if err := f.CheckPromises(); err == nil || !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%s with %+v: %v", c.sink, c.terms, err)
		}
	}
}
