package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// A KEY=VALUE directory has two spellings. Release 0.2.0 escaped only what the name of a directory cannot have (escapeDir); Hive also
// escapes hiveOnly. A run has one spelling, that of the directories in its target, and passes it to all writers in a note. If a partition
// exists only in the other spelling, a run that appends adds to that directory. A run that replaces the partition removes both.

// spelling is a way to write the values in KEY=VALUE directories.
type spelling string

const (
	unknownSpelling spelling = ""
	shortSpelling   spelling = "short" // of release 0.2.0, and of layout.dir
	hiveSpelling    spelling = "hive"
)

// hiveOnly are the characters that only hiveSpelling escapes.
const hiveOnly = `"#'*:=?[]^{`

const (
	spellingListings = 100    // directories that are searched for the spelling of a target
	longestName      = 255    // on most file systems; a partition whose name would exceed it keeps shortSpelling
	knownDirectories = 10_000 // whose spelling a writer remembers
)

var respellers = map[spelling]*strings.Replacer{hiveSpelling: respeller(false), shortSpelling: respeller(true)}

func respeller(unescapes bool) *strings.Replacer {
	var pairs []string
	for _, c := range hiveOnly {
		pairs = append(pairs, string(c), fmt.Sprintf("%%%02X", c))
	}
	if unescapes {
		slices.Reverse(pairs)
	}
	return strings.NewReplacer(pairs...)
}

// keyedLevel matches a level of partition_dir_expression that is KEY=VALUE.
var keyedLevel = lazyregexp.New(`^(\$\{k\d+\}|[\w-]+)=\$\{v\d+\}$`)

// keyedLevels returns the number of directories in a partition_dir_expression, or 0 unless all of them are KEY=VALUE.
func keyedLevels(expression string, keys []string) int {
	levels := strings.Split(strings.TrimSuffix(expression, "/"), "/")
	ambiguous := slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(key, "=") })
	if ambiguous || slices.ContainsFunc(levels, func(level string) bool { return !keyedLevel.MatchString(level) }) {
		return 0
	}
	return len(levels)
}

// respell returns the directory of a partition in a spelling, and what follows it in dir, such as the name of a file. l may be nil.
func (l *layout) respell(dir string, to spelling) (partition, rest string) {
	if l == nil || l.levels == 0 {
		return dir, ""
	}
	levels := strings.SplitN(dir, "/", l.levels+1)
	if len(levels) > l.levels {
		levels, rest = levels[:l.levels], "/"+levels[l.levels]
	}
	for i, level := range levels {
		if key, value, found := strings.Cut(level, "="); found {
			levels[i] = key + "=" + respellers[to].Replace(value)
		}
	}
	return strings.Join(levels, "/"), rest
}

// otherSpelling returns the directory of the same partition in the other spelling, or "" if both are the same.
func (l *layout) otherSpelling(dir string) string {
	for to := range respellers {
		if other, rest := l.respell(dir, to); other+rest != dir {
			return other
		}
	}
	return ""
}

// spellingOf returns the spelling that the names of some directories show.
func spellingOf(dirs []Info) spelling {
	found := unknownSpelling
	for _, d := range dirs {
		_, value, _ := strings.Cut(path.Base(d.Path), "=")
		if strings.ContainsAny(value, hiveOnly) {
			return shortSpelling
		}
		if respellers[shortSpelling].Replace(value) != value {
			found = hiveSpelling
		}
	}
	return found
}

// chooseSpelling returns the spelling of the existing directories, or Hive's if none of them has a character that tells. If that
// cannot be determined, it returns the only spelling that earlier releases wrote.
func (s *sink) chooseSpelling(ctx context.Context) spelling {
	if !s.upgraded {
		return shortSpelling
	}
	listings := 0
	var search func(dir string, levels int) spelling
	search = func(dir string, levels int) spelling {
		listings++
		if listings > spellingListings {
			return shortSpelling
		}
		entries, err := s.sys.ReadDir(ctx, dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return shortSpelling
		}
		entries = slices.DeleteFunc(entries, func(e Info) bool { return !e.Dir || !strings.Contains(path.Base(e.Path), "=") })
		slices.SortFunc(entries, func(a, b Info) int { return strings.Compare(b.Path, a.Path) }) // the newest first, if they are dates
		found := spellingOf(entries)
		for i := 0; found == unknownSpelling && levels > 1 && i < len(entries); i++ {
			found = search(entries[i].Path, levels-1)
		}
		return found
	}
	if search(s.dir, s.layout.textLevels) == shortSpelling {
		return shortSpelling
	}
	return hiveSpelling
}

// hasSpellings reports whether the spelling can matter.
func (s *sink) hasSpellings() bool { return s.layout != nil && s.layout.textLevels > 0 }

func (s *sink) spellingNote() notekey.Key {
	return notekey.PartitionSpelling(uuidOf(s.connector.Name, s.dir, s.schema.Table()))
}

// decideSpelling chooses the spelling for the whole run, before a commit can remove the directories that show it.
func (s *sink) decideSpelling(ctx context.Context, task plugin.Task) error {
	if !s.hasSpellings() || task.Notes == nil {
		return nil
	}
	return task.Notes.Set(ctx, s.spellingNote(), string(s.chooseSpelling(ctx)))
}

// learnSpelling makes the writer use the spelling of the run. A run that an earlier release began has chosen none.
func (w *writer) learnSpelling(ctx context.Context) error {
	switch {
	case w.spelling != unknownSpelling:
	case !w.sink.hasSpellings():
		w.spelling = shortSpelling
	case w.task.Notes == nil: // outside a job
		w.spelling = w.sink.chooseSpelling(ctx)
	default:
		noted, err := w.task.Notes.Get(ctx, w.sink.spellingNote())
		if err != nil {
			return err
		}
		w.spelling = shortSpelling
		if spelling(noted) == hiveSpelling {
			w.spelling = hiveSpelling
		}
	}
	return nil
}

// spell returns the directory to write to for one of layout.dir.
func (w *writer) spell(ctx context.Context, dir string) (string, error) {
	if !w.sink.hasSpellings() || !strings.ContainsAny(dir, hiveOnly) {
		return dir, nil
	}
	own, rest := w.sink.layout.respell(dir, w.spelling)
	if slices.ContainsFunc(strings.Split(own, "/"), func(name string) bool { return len(name) > longestName }) {
		return dir, nil
	}
	other := w.sink.layout.otherSpelling(own)
	if other == "" || w.replaces != replacesNothing {
		return own + rest, nil
	}
	if known, found := w.spelled[own]; found {
		return known + rest, nil
	}
	chosen := own
	for _, candidate := range []string{own, other} {
		_, err := w.sink.sys.Stat(ctx, path.Join(w.sink.dir, candidate))
		if err == nil {
			chosen = candidate
			break
		}
		if !permanent(err) { // a job may be allowed to write, but not to look
			return "", w.sink.dataError("look at", path.Join(w.sink.dir, candidate), err)
		}
	}
	if len(w.spelled) == knownDirectories {
		clear(w.spelled)
	}
	w.spelled[own] = chosen
	return chosen + rest, nil
}

// emptyPartition empties a directory below path, and removes the directory that the same partition has in the other spelling.
func (s *sink) emptyPartition(ctx context.Context, dir string, all []*transaction) error {
	if err := s.empty(ctx, path.Join(s.dir, dir), all); err != nil {
		return err
	}
	other := s.layout.otherSpelling(dir)
	if other == "" {
		return nil
	}
	if err := s.empty(ctx, path.Join(s.dir, other), all); err != nil && !errors.Is(err, syscall.ENAMETOOLONG) {
		return err
	}
	for ; s.layout.otherSpelling(other) != ""; other = path.Dir(other) {
		_ = s.sys.Remove(ctx, path.Join(s.dir, other)) // fails unless it is empty, and then it is still needed
	}
	return nil
}
