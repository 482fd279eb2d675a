package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"syscall"

	"seikan/engine/format/archive"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
)

// archiveMode says which files of a listing are read as directories.
type archiveMode int

const (
	noArchives    archiveMode = iota
	namedArchives             // those with the name of an archive, and the file at the listed path if it is one
	allArchives               // all that are archives, for which each file is opened
)

// listWithArchives is list for a filter that reads archives as directories.
func (f filter) listWithArchives(ctx context.Context, sys System, root string, out *listResult) error {
	out.archives = &archives{System: sys, byPath: map[string]storedArchive{}}
	out.escaped = map[string]string{}
	info, inside, err := statUpTo(ctx, sys, root)
	if err != nil {
		return err
	}
	if !info.Dir {
		return f.listFile(ctx, info, inside, out)
	}
	if err := f.listDirectory(ctx, sys, root, out); err != nil {
		return err
	}
	var opened []Info
	for _, candidate := range out.candidates {
		is, err := archive.Is(ctx, out.archives.file(candidate))
		switch {
		case err != nil:
		case is:
			opened = append(opened, candidate)
			_, err = out.archives.add(ctx, candidate)
		default:
			err = f.take(candidate, out)
		}
		if err != nil {
			return err
		}
	}
	out.candidates = nil
	for file := range out.files.all() { // an object store allows both a.zip and a.zip/b.csv
		if in, found := out.archives.containing(file.Path); found {
			return fmt.Errorf("%s is both an archive and a directory; rename one of them: %w", in.Path, fs.ErrInvalid)
		}
	}
	for _, info := range opened {
		entries, err := f.forEntriesOf(info)
		if err == nil {
			_, err = entries.listEntries(ctx, info, info.Path, out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// statUpTo is Stat, except that for a path which leads through a file, it returns that file and the rest of the path.
func statUpTo(ctx context.Context, sys System, root string) (_ Info, inside string, _ error) {
	info, missing := sys.Stat(ctx, root)
	if missing == nil {
		return info, "", nil
	}
	// Servers have no common error for a path through a file.
	mayBeInside := func(name string, err error) bool {
		return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || leadsIntoArchive(name)
	}
	for name, err := root, missing; mayBeInside(name, err) && strings.LastIndexByte(name, '/') > 0; {
		name = name[:strings.LastIndexByte(name, '/')]
		if info, err = sys.Stat(ctx, name); err != nil {
			continue
		}
		if info.Dir {
			break
		}
		return info, root[len(name):], nil
	}
	return Info{}, "", missing
}

// leadsIntoArchive reports whether a directory of a path has the name of an archive.
func leadsIntoArchive(name string) bool {
	for dir := range strings.SplitSeq(name[:max(strings.LastIndexByte(name, '/'), 0)], "/") {
		if archive.Named(dir) {
			return true
		}
	}
	return false
}

// listFile lists a file that may be an archive. inside is "" or a path in it, with a leading slash.
func (f filter) listFile(ctx context.Context, info Info, inside string, out *listResult) error {
	if f.tooRecent(info) {
		out.recent = append(out.recent, info.Path)
		return nil
	}
	is, err := archive.Is(ctx, out.archives.file(info))
	switch {
	case err != nil:
		return err
	case !is && inside != "":
		return fmt.Errorf("%s is neither a directory nor an archive: %w", info.Path, syscall.ENOTDIR)
	case !is || info.Size == 0:
		return f.take(info, out)
	}
	if _, err := out.archives.add(ctx, info); err != nil {
		return err
	}
	inside = strings.TrimSuffix(inside, "/")
	if inside == "" && !f.shallow {
		if f, err = f.forEntriesOf(info); err != nil {
			return err
		}
	}
	exists, err := f.listEntries(ctx, info, info.Path+inside, out)
	if err == nil && !exists && inside != "" {
		return fmt.Errorf("%s has no entry %s: %w", info.Path, inside[1:], fs.ErrNotExist)
	}
	return err
}

// mayBeArchive reports whether a file of a directory must be examined before take gets it.
func (f filter) mayBeArchive(e Info) bool {
	if f.archives == noArchives || (f.archives == namedArchives && !archive.Named(e.Path)) {
		return false
	}
	return e.Size > 0 && e.Unreadable == nil
}

// candidate notes a file that may be an archive, unless the filter rules out all of its entries.
func (f filter) candidate(e Info, out *listResult) error {
	byTime := filter{start: f.start, end: f.end, settled: f.settled}
	if f.shallow && !f.paths { // it is entered like a file that matches, not like a subdirectory
		byTime.name = f.name
	}
	selected, err := byTime.selects(e)
	switch {
	case err != nil:
		return err
	case !selected:
		out.filtered++
	case f.tooRecent(e):
		out.recent = append(out.recent, e.Path)
	default:
		out.candidates = append(out.candidates, e)
	}
	return nil
}

// forEntriesOf returns the filter for all entries of an archive. A condition that the name of the archive meets is met by its entries.
func (f filter) forEntriesOf(e Info) (filter, error) {
	matches, err := filter{name: f.name, paths: f.paths}.selects(e)
	if matches {
		f.name = nil
	}
	if strings.HasSuffix(strings.ToLower(e.Path), f.extension) {
		f.extension = ""
	}
	f.shallow = false
	return f, err
}

// listEntries lists the entries of an archive at or below root, and reports whether there are any, selected or not.
func (f filter) listEntries(ctx context.Context, info Info, root string, out *listResult) (exists bool, _ error) {
	in, _ := out.archives.containing(info.Path + "/")
	dir, done, err := out.archives.cache.Get(ctx, out.archives.file(info), in.version)
	if err != nil {
		return false, err
	}
	defer done()
	f.archives = noArchives
	// list adds an entry to a result, if the entry is among those of root.
	list := func(name string, size int64, unreadable error, to *listResult) error {
		switch decoded := dir.DOSName(name); {
		case decoded == name:
		case f.dosNames:
			out.escaped[info.Path+"/"+decoded] = info.Path + "/" + name
			name = decoded
		default:
			out.escapesDOS = true
		}
		e := Info{Path: info.Path + "/" + name, Size: size, ModTime: info.ModTime, Version: info.Version}
		if unreadable != nil {
			e.Unreadable = retry.Permanent(fmt.Errorf("%s cannot be read: %w", e.Path, unreadable))
		}
		below, isBelow := strings.CutPrefix(e.Path, root+"/")
		exists = exists || isBelow || e.Path == root
		switch {
		case e.Path == root:
			return f.take(e, to)
		case !isBelow, f.shallow && strings.Contains(below, "/"):
			out.table.noteEntry(root, e.Path)
			return nil
		}
		return f.below(root, e, to)
	}
	var links, repeated, nested listResult
	filesBefore, tableBefore := out.files.len(), out.table
	for _, e := range dir.Entries {
		to := out
		if archive.Named(e.Name) {
			to = &nested
		}
		if err := list(e.Name, e.Size, e.Unreadable, to); err != nil {
			return exists, err
		}
	}
	if out.files.len() == filesBefore { // a table of which nothing is read does no harm
		out.table = tableBefore
	}
	for _, name := range dir.Links {
		err = errors.Join(err, list(name, 1, nil, &links))
	}
	for _, name := range dir.Repeated {
		err = errors.Join(err, list(name, 1, nil, &repeated))
	}
	out.entries.links.addAll(&links.files)
	out.entries.repeated.addAll(&repeated.files)
	out.entries.nested.addAll(&nested.files)
	return exists, err
}

// omittedEntries are the entries that a filter selects, but that are not read.
type omittedEntries struct{ links, repeated, nested skippedEntries }

func (o omittedEntries) differences() (found []report.Difference) {
	found = o.links.appendTo(found, "links and special files in archives are not read", "unpack the archive")
	found = o.nested.appendTo(found, "archives inside archives are not read", "unpack the outer archive")
	return o.repeated.appendTo(found, "of several entries with the same name in an archive, only the last one is read",
		"create the archive again, with a different name for each file")
}

// suggestsArchives reports whether a listing without archives, which may have failed, should be repeated with them: if it has found
// nothing else. Beside other files, an archive is often a copy of them.
func suggestsArchives(ctx context.Context, sys System, root string, found *listResult, failure error) bool {
	if failure != nil {
		_, inside, err := statUpTo(ctx, sys, root)
		return err == nil && inside != ""
	}
	for f := range found.files.all() {
		if !archive.Named(f.Path) && f.Path != root {
			return false
		}
	}
	return true
}
