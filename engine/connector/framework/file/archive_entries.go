package file

import (
	"path"
	"slices"
	"strings"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
)

var readAllEntries = option.Option{Key: "archive_read_all_entries", Group: option.Reading, Type: option.Bool, Default: false, Since: "0.3.0",
	Doc: "Read the entries of a zip or tar whatever their suffix, except for hidden ones. Otherwise, a warning names the entries that are skipped."}

// archiveSuffixes are the file suffixes that each format reads from an archive.
var archiveSuffixes = map[string][]string{
	"text": {".txt"}, "csv": {".csv", ".txt"}, "json": {".json"}, "excel": {".xlsx", ".xls"}, "xml": {".xml"},
}

// entryFilter selects the entries of one archive, and remembers those that it skips although they may be data.
type entryFilter struct {
	suffixes []string
	all      bool // see readAllEntries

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

func (t *table) entryFilter(all bool) *entryFilter {
	return &entryFilter{suffixes: archiveSuffixes[t.format.Name()], all: all}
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
		f.links.add(m.Name)
	case f.all:
		return true
	default:
		f.others.add(m.Name)
	}
	return false
}

// hiddenEntry reports whether an entry is hidden, or in a hidden directory. One such as _orders.jsonl may be data.
func hiddenEntry(name string) bool {
	dir, base := path.Split(path.Clean("/" + name))
	underscored := strings.HasPrefix(base, "_") && path.Ext(base) != ""
	return hidden(base) && !underscored || slices.ContainsFunc(strings.Split(dir, "/"), hidden)
}

// skipped returns the differences of the skipped entries. It must be called at the end of the archive.
func (f *entryFilter) skipped(archive string) (found []report.Difference) {
	add := func(entries skippedEntries, reason, remedy string) {
		if entries.count > 0 {
			found = append(found, report.Difference{Code: report.InputSkipped, Remedy: remedy,
				Cause:   "entries of the archive are skipped, because they " + reason,
				Example: archive + ", " + counted(entries.count, entries.first)})
		}
	}
	add(f.others, "lack a suffix of the format ("+strings.Join(f.suffixes, ", ")+")", "set "+readAllEntries.Key+" = true")
	add(f.links, "are links or special files", "unpack the archive")
	return found
}
