package file_test

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file/filetest"
	"seikan/engine/plugin/plugintest"
)

func TestOnlyNewFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	put(t, dir, map[string]string{"a.csv": "1,a\n", "b.csv": "2,b\n"})
	e := &filetest.History{}
	splits := func(options string) (string, error) {
		t.Helper()
		s, err := newSource(t, dir, csvSchema+"path = \"$DIR\"\ndiscovery_mode = new\n"+options)
		if err != nil {
			return "", err
		}
		task := plugintest.Task(t, 1)
		task.History = e
		found, err := s.Enumerator(t.Context(), task, nil)
		if err != nil {
			return "", err
		}
		d, err := found.Discover(t.Context())
		var names []string
		for _, split := range d.Splits {
			names = append(names, strings.TrimSuffix(split.ID, "@0-"))
		}
		e.Finish()
		return strings.Join(slices.Sorted(slices.Values(names)), " "), err
	}
	expect := func(options, want, problem string) {
		t.Helper()
		got, err := splits(options)
		if got != want || (err != nil) != (problem != "") || (err != nil && !strings.Contains(err.Error(), problem)) {
			t.Errorf("%s: %q, %v; not %q", options, got, err, want)
		}
	}
	expect("", "a.csv b.csv", "")
	expect("", "", "")
	put(t, dir, map[string]string{"c.csv": "3,c\n", "a.csv": "1,other\n"})
	expect("", "", "a.csv has changed since an earlier run delivered it")
	expect("on_changed_file = skip", "c.csv", "")
	expect("on_changed_file = read", "a.csv", "")
	expect("", "", "")

	// An archive that was delivered as a whole is not delivered again by its entries.
	zip := pack(t, "zip", [][2]string{{"x.csv", "4,d\n"}})
	put(t, dir, map[string]string{"d.zip": zip})
	expect("archive_compress_codec = zip, filename_extension = zip", "d.zip", "")
	put(t, dir, map[string]string{"e.zip": zip})
	expect(asDirectory, "e.zip/x.csv", "")
	expect(asDirectory, "", "")
}

func TestAnArchiveThatWasDeliveredByItsEntriesIsNotAppendedAsAWhole(t *testing.T) {
	t.Parallel()
	const asWhole = asCSV + "archive_compress_codec = zip"
	i := newInbox(t, asCSV+asDirectory)
	put(t, i.dir, map[string]string{"a.zip": pack(t, "zip", [][2]string{{"d/x.csv", "1,a\n"}})})
	i.expect("1|a")
	i.options = asWhole
	_, err := i.History.Run(t.Context(), i.source(), i.task)
	wrong(t, err, "a.zip as a directory")

	i.options = asCSV + asDirectory
	i.expect("")
	i.options = asWhole
	i.rename("a.zip", ".a.zip")
	put(t, i.dir, map[string]string{"b.zip": pack(t, "zip", [][2]string{{"d/x.csv", "2,b\n"}})})
	i.expect("2|b")
}

func TestAnEntryIsDeliveredOnceUnderEitherOfItsNames(t *testing.T) {
	t.Parallel()
	const escaped, decoded = asCSV + asDirectory, asCSV + asDirectory + "archive_dos_names = true"
	for first, then := range map[string]string{escaped: decoded, decoded: escaped} {
		i := newInbox(t, first)
		put(t, i.dir, map[string]string{"a.zip": pack(t, "zip", [][2]string{{"K\x94ln.csv", "1,a\n"}})})
		i.expect("1|a")
		i.options = then
		i.expect("")
		i.expectNoDifference()
	}
}
