package file

import (
	"path"
	"slices"
	"strings"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

// archiveSuffixes are the file suffixes that each format reads from an archive with archive_compress_codec.
var archiveSuffixes = map[string][]string{
	"text": {".txt"}, "csv": {".csv", ".txt"}, "json": {".json"}, "excel": {".xlsx", ".xls"}, "xml": {".xml"},
}

// entryFilter selects the entries of one archive, and remembers those that it skips although they may be data.
type entryFilter struct {
	suffixes      []string
	others, links skippedEntries
}

// skippedEntries counts entries, and has the names of the first ones.
type skippedEntries struct {
	count int
	first []string
}

func (s *skippedEntries) add(name string) {
	const most = 10
	s.count++
	if len(s.first) < most {
		s.first = append(s.first, name)
	}
}

func (s *skippedEntries) addAll(files *files) {
	for f := range files.all() {
		s.add(f.Path)
	}
}

// appendTo appends the difference of the entries, if there are any.
func (s skippedEntries) appendTo(found []report.Difference, cause, remedy string) []report.Difference {
	if s.count == 0 {
		return found
	}
	return append(found, report.Difference{Code: report.InputSkipped, Cause: cause, Remedy: remedy, Example: counted(s.count, s.first)})
}

func (t *table) entryFilter() *entryFilter {
	return &entryFilter{suffixes: archiveSuffixes[t.format.Name()]}
}

// selects is for compress.Open. Positions count the selected entries, so the result for an entry must be the same in every release.
func (f *entryFilter) selects(m compress.Member) bool {
	base := path.Base(m.Name)
	hasSuffix := slices.Contains(f.suffixes, strings.ToLower(path.Ext(base)))
	switch {
	case m.Regular && hasSuffix && !strings.HasPrefix(base, "."):
		return true
	case hiddenEntry(m.Name), m.Regular && m.Size == 0:
	case !m.Regular:
		f.links.add(printable(m.Name))
	default:
		f.others.add(printable(m.Name))
	}
	return false
}

// hiddenEntry reports whether an entry is hidden, or in a hidden directory. One such as _orders.jsonl may be data.
func hiddenEntry(name string) bool {
	dir, base := path.Split(path.Clean("/" + name))
	underscored := strings.HasPrefix(base, "_") && path.Ext(base) != ""
	return (hidden(base) && !underscored) || slices.ContainsFunc(strings.Split(dir, "/"), hidden)
}

// skipped returns the differences of the skipped entries. It must be called at the end of the archive.
func (f *entryFilter) skipped(archive string) []report.Difference {
	const because = "entries of the archive are skipped, because they "
	found := f.others.appendTo(nil, because+"lack a suffix of the format ("+strings.Join(f.suffixes, ", ")+")", readAsDirectory)
	found = f.links.appendTo(found, because+"are links or special files", "unpack the archive")
	for i := range found {
		found[i].Example = archive + ", " + found[i].Example
	}
	return found
}

var readAsDirectory = advice.Define("%s", advice.Set(asDirectory.Key, "true"))
