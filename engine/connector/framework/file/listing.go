package file

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"seikan/engine/format/archive"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// maxDepth is the maximum depth of directories. Deeper ones are assumed to be a cycle of links.
const maxDepth = 100

// hiddenTemp is the directory for uncommitted files if tmp_path cannot be used. It is never listed.
const hiddenTemp = ".seikan-tmp"

// listResult is the result of listing a path.
type listResult struct {
	files                   files
	empty, hidden, filtered int      // number of skipped files
	unfinished              []string // skipped files that are still being written
	recent                  []string // skipped files that are younger than min_file_age_seconds
	emptyFiles              []string // skipped files without bytes
	underscored             []string // skipped files that may be data in spite of the underscore
	otherFormats            somePaths
	hiddenFolders           somePaths   // skipped directories that may have data in spite of the underscore
	table                   tableFolder // the first one whose log was seen

	archives   *archives // nil unless they are read as directories
	candidates []Info    // files that may be archives, while the listing is incomplete
	entries    omittedEntries
	escapesDOS bool // an entry would have another name with dosNames

	escaped map[string]string // by the path that dosNames gives an entry, the one that it has without
}

// somePaths counts paths, and keeps the first ones.
type somePaths struct {
	n     int
	first []string
}

func (s *somePaths) add(p string) {
	if slices.Contains(s.first, p) {
		return
	}
	s.n++
	if len(s.first) < 10 {
		s.first = append(s.first, p)
	}
}

func (f listResult) bytes() int64 { return f.files.size }

// leftOut returns why existing files were skipped.
func (f listResult) leftOut() string {
	if n := len(f.unfinished) + len(f.recent); n > 0 {
		return fmt.Sprintf("left out: %d unfinished or too recent, %d others", n, f.empty+f.hidden+f.filtered)
	}
	if omitted := f.entries.differences(); len(omitted) > 0 {
		return omitted[0].Cause + " (" + omitted[0].Example + "); " + omitted[0].Remedy
	}
	if f.empty+f.hidden+f.filtered == 0 {
		return "none found"
	}
	return fmt.Sprintf("left out: %d empty, %d hidden, %d by options such as file_filter_pattern", f.empty, f.hidden, f.filtered)
}

// list lists the files below root, which may also be a file.
func (f filter) list(ctx context.Context, sys System, root string) (listResult, error) {
	var out listResult
	list := f.listPlain
	if f.archives != noArchives {
		list = f.listWithArchives
	}
	if err := list(ctx, sys, root, &out); err != nil {
		// SeaTunnel's own words
		return out, advice.Errorf("%s: %w", cannotList(root), err)
	}
	out.files.sort()
	return out, nil
}

func (f filter) listPlain(ctx context.Context, sys System, root string, out *listResult) error {
	info, err := sys.Stat(ctx, root)
	switch {
	case err != nil:
		return err
	case info.Dir:
		return f.listDirectory(ctx, sys, root, out)
	}
	return f.take(info, out)
}

func (f filter) listDirectory(ctx context.Context, sys System, root string, out *listResult) error {
	if l, ok := sys.(Lister); ok && !f.shallow {
		return l.Files(ctx, root, func(i Info) error { return f.below(root, i, out) })
	}
	return f.walk(ctx, sys, root, root, 0, out)
}

// hidden reports whether a file or directory is never data: hidden ones, what Spark, Hive and Databricks keep beside
// the data (_temporary, _SUCCESS, _committed_1), lock files of Office, and files of the desktop.
func hidden(base string) bool {
	isMarker := strings.HasPrefix(base, "_") && !strings.Contains(base, "=")
	isOfDesktop := slices.Contains([]string{"Thumbs.db", "desktop.ini", "__MACOSX"}, base)
	return strings.HasPrefix(base, ".") || strings.HasPrefix(base, "~$") || isMarker || isOfDesktop
}

// hides reports whether the filter skips a file or directory for being hidden. The working files of sinks are never read.
func (f filter) hides(base string) bool {
	if f.all {
		return strings.HasPrefix(base, ".seikan-")
	}
	return hidden(base)
}

// unfinished reports whether a name is one that programs give to files while they upload, copy or download them.
func unfinished(base string) bool {
	return slices.Contains([]string{"._copying_", ".filepart", ".crdownload", ".partial", ".part", ".tmp"}, strings.ToLower(path.Ext(base)))
}

// skipped returns the differences of the files that may have data, and are left out although the job does not ask for that.
func (r *listResult) skipped() (found []report.Difference) {
	if len(r.underscored) > 0 {
		found = append(found, report.Difference{Code: report.InputSkipped, Example: counted(len(r.underscored), r.underscored),
			Cause:  "files whose names start with _ are not read",
			Remedy: "rename them if they have data, and otherwise move them out of the directory"})
	}
	if r.hiddenFolders.n > 0 {
		found = append(found, report.Difference{Code: report.InputSkipped, Example: firstNames(r.hiddenFolders.first),
			Cause:  "directories whose names start with _ are not read",
			Remedy: "rename them if they have data, and otherwise move them out of the directory"})
	}
	if r.otherFormats.n > 0 {
		d := report.Difference{Code: report.InputSkipped, Example: counted(r.otherFormats.n, r.otherFormats.first),
			Cause:  "files of another format are not read",
			Remedy: plugin.AcceptOmitted}
		if r.archives == nil && slices.ContainsFunc(r.otherFormats.first, archive.Named) {
			d.Remedy = includeArchives
		}
		found = append(found, d)
	}
	return slices.Concat(found, r.skippedUnfinished(), r.entries.differences())
}

var includeArchives = advice.Define("to read the archives too, %s; if they are not needed, %s",
	advice.Set(asDirectory.Key, "true"), advice.Set(plugin.ReportOmitted.Key, "[]"))

func (r *listResult) skippedUnfinished() []report.Difference {
	if len(r.unfinished) == 0 {
		return nil
	}
	return []report.Difference{{Code: report.InputSkipped, Example: counted(len(r.unfinished), r.unfinished),
		Cause:  "files that are still being written are not read",
		Remedy: "run the job again when they are complete, or remove them"}}
}

// counted names the first of n files.
func counted(n int, first []string) string { return fmt.Sprintf("%d in all: %s", n, firstNames(first)) }

// firstNames lists paths in a warning.
func firstNames(paths []string) string { return strings.Join(paths[:min(len(paths), 10)], ", ") }

func (f filter) walk(ctx context.Context, sys System, root, dir string, depth int, out *listResult) error {
	if depth > maxDepth {
		return fmt.Errorf("%s is nested deeper than %d directories; check for a loop of symbolic links", dir, maxDepth)
	}
	entries, err := sys.ReadDir(ctx, dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		switch {
		case !e.Dir:
			out.table.noteFile(root, e.Path)
			err = f.file(e, out)
		case f.hides(path.Base(e.Path)):
			out.noteHiddenFolder(e.Path)
		case !f.shallow:
			err = f.walk(ctx, sys, root, e.Path, depth+1, out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// file adds a file to out unless it is hidden, unfinished or not selected.
func (f filter) file(e Info, out *listResult) error {
	switch base := path.Base(e.Path); {
	case f.hides(base):
		out.hidden++
		if base[0] == '_' && path.Ext(base) != "" {
			out.underscored = append(out.underscored, e.Path)
		}
	case unfinished(base) && !f.all && !f.asksFor(path.Ext(base)):
		out.unfinished = append(out.unfinished, e.Path)
	case f.mayBeArchive(e):
		return f.candidate(e, out)
	default:
		return f.take(e, out)
	}
	return nil
}

// below is file for one at any depth below root. Files in hidden directories do not count.
func (f filter) below(root string, e Info, out *listResult) error {
	outermost := ""
	for dir := path.Dir(relative(root, e.Path)); dir != "." && dir != "/"; dir = path.Dir(dir) {
		if f.hides(path.Base(dir)) {
			outermost = dir
		}
	}
	if outermost != "" {
		out.noteHiddenFolder(path.Join(root, outermost))
		return nil
	}
	out.table.noteFile(root, e.Path)
	return f.file(e, out)
}

// workingFolders are the directories in which Hadoop, Hive, Impala and macOS keep what is not, or not yet, data.
var workingFolders = []string{"_temporary", "_tmp", "_task_tmp", "_logs", "_impala_insert_staging", "_scratch", "__magic", "__MACOSX"}

func (r *listResult) noteHiddenFolder(dir string) {
	name := path.Base(dir)
	if format := logFolders[name]; format != "" {
		r.table.note(format, path.Dir(dir))
		return
	}
	isWorking := slices.ContainsFunc(workingFolders, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	if name[0] == '_' && !isWorking {
		r.hiddenFolders.add(dir)
	}
}

// cannotList has SeaTunnel's words for seatunnel.sh and the REST API, and plain ones for the other front ends.
func cannotList(root string) *advice.Message {
	m := advice.New("Get file list from this path [%s] failed", advice.Place(root))
	for _, front := range []advice.Front{advice.Copy, advice.Local, advice.Cluster, advice.Console} {
		m = m.For(front, "cannot read %s", advice.Place(root))
	}
	return m
}
