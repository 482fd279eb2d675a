package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// ReplaceFilesKey is the option of a sink that limits which files its save modes delete.
const ReplaceFilesKey = "replace_files"

// The values of ReplaceFilesKey.
const (
	ReplaceAll    = "ALL"
	ReplaceFormat = "FORMAT"
	ReplaceOwn    = "OWN"
	ReplaceName   = "NAME"
)

var replaceFiles = option.Option{Key: ReplaceFilesKey, Group: option.Writing, Type: option.Enum, Since: "0.4.0",
	Choices: []string{ReplaceAll, ReplaceFormat, ReplaceOwn, ReplaceName}, Default: ReplaceAll,
	Doc: "What DROP_DATA and RECREATE_SCHEMA delete in `path`. ALL: everything. OWN: only files that a Seikan sink has named; " +
		"the job does not start if there are other files of its format. FORMAT: those files, too. " +
		"NAME needs no save mode, and overwrites only the one file that the job writes, or the binary files of the same names."}

// scope is a value of replace_files other than NAME, as its index in the choices. A lower one deletes more.
type scope int

const (
	scopeAll scope = iota
	scopeFormat
	scopeOwn
)

// chooseScope reads replace_files.
func (s *sink) chooseScope() error {
	if s.opts.String(ReplaceFilesKey) == ReplaceName {
		s.overwrites = true
		return s.checkOverwriting()
	}
	if s.replaces == replacesNothing {
		s.opts.Ignore(ReplaceFilesKey, "the save modes delete nothing")
		return nil
	}
	s.scope = scope(slices.Index(replaceFiles.Choices, s.opts.String(ReplaceFilesKey)))
	if s.scope != scopeAll && s.binary() {
		return s.opts.Problem(ReplaceFilesKey, "", "binary files have any names, so only ALL or NAME can replace them")
	}
	return nil
}

// writesOneFile reports whether the options name a single file.
func (s *sink) writesOneFile() bool {
	return s.single && s.layout == nil && !strings.Contains(s.naming.expression, "${") && s.sharing <= 1
}

// checkOverwriting fails unless NAME stands for exactly one file, or for binary files with their own names, and no other table of the job
// writes there.
func (s *sink) checkOverwriting() error {
	ownNames := s.binary() && s.naming.expression == ""
	if (s.writesOneFile() || ownNames) && s.sharing <= 1 && !s.direct && s.replaces == replacesNothing {
		return nil
	}
	return s.opts.Problem(ReplaceFilesKey, "", "NAME needs one table, single_file_mode and a fixed name, without direct uploads or a save mode that deletes")
}

// checkOneTransaction fails if NAME is set in a job that would write several files, of which a second run replaces only the first.
func (s *sink) checkOneTransaction(job plugin.Job) error {
	hasInterval := job.Env != nil && job.Env.Lookup("checkpoint.interval") != nil
	splitsOutput := job.Streaming || hasInterval || job.Parallelism > 1
	if !s.overwrites || !splitsOutput {
		return nil
	}
	return s.opts.Problem(ReplaceFilesKey, "", "NAME needs a batch job with one writer and without checkpoint.interval")
}

// mayOverwrite reports whether NAME covers a file. After the first transaction, the existing file may be the job's own.
func (s *sink) mayOverwrite(t *transaction, f written) bool {
	isFirst := strings.HasSuffix(t.Dir, "_1") // see transactionName
	return s.overwrites && isFirst && (s.binary() || f.Name == s.naming.expression+s.naming.extension)
}

// inventory has the data files below a directory that a sink may be asked to delete.
type inventory struct {
	own    []Info // named by a sink, in the directory itself or in its partitions
	others []Info // of the sink's format, which a source of the directory would read, too
}

// takeInventory lists dir. It leaves out hidden files, what is protected, and the kept directories.
func (s *sink) takeInventory(ctx context.Context, dir string, kept []string, isOwn func(name string) bool) (found inventory, _ error) {
	spared := map[string]bool{}
	for _, name := range kept {
		spared[s.identity(ctx, name)] = true
	}
	for _, place := range s.protected() {
		spared[place.Within[len(place.Within)-1]] = true
	}
	err := s.walk(ctx, dir, func(e Info) bool {
		name := path.Base(e.Path)
		switch {
		case strings.HasPrefix(name, "."):
		case e.Dir:
			mayHaveData := !hidden(name) || s.isPartition(relative(dir, e.Path))
			return mayHaveData && !spared[s.identity(ctx, e.Path)]
		case !e.Link && isOwn(name) && s.isPartition(path.Dir(relative(dir, e.Path))):
			found.own = append(found.own, e)
		case !hidden(name) && s.hasFormat(name) && !spared[s.identity(ctx, e.Path)]:
			found.others = append(found.others, e)
		}
		return false
	})
	return found, err
}

// walk calls visit for the entries of dir, and enters the directories for which it returns true. It follows no link. It skips
// the subdirectories that it may not list, in which nothing is deleted either.
func (s *sink) walk(ctx context.Context, dir string, visit func(Info) bool) error {
	entries, err := s.sys.ReadDir(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return writeError("list", dir, err)
	}
	for _, e := range entries {
		if !visit(e) || !e.Dir || e.Link {
			continue
		}
		if err := s.walk(ctx, e.Path, visit); err != nil && !errors.Is(err, fs.ErrPermission) {
			return err
		}
	}
	return nil
}

// isPartition reports whether a relative directory is part of the sink's table. Any other may be the target of another job.
func (s *sink) isPartition(dir string) bool {
	switch {
	case dir == wholePath:
		return true
	case s.layout == nil:
		return false
	case !s.layout.keyed:
		return true
	}
	return !slices.ContainsFunc(strings.Split(dir, "/"), func(name string) bool { return !strings.Contains(name, "=") })
}

// hasFormat reports whether a file has an extension of the sink's format, which that of a codec may follow.
func (s *sink) hasFormat(name string) bool {
	name = strings.ToLower(name)
	if s.binary() { // another sink of the job may have chosen the scope
		return false
	}
	if strings.HasSuffix(name, strings.ToLower(s.naming.extension)) {
		return true
	}
	extension := path.Ext(strings.TrimSuffix(name, compress.CodecOf(name, nil).Suffix))
	if extension == ".jsonl" || extension == ".ndjson" {
		extension = ".json"
	}
	return extension == s.format.Suffix()
}

// transactionPattern matches the results of transactionName, and not SeaTunnel's names, which have no attempt.
const transactionPattern = `T_\d+_[0-9a-f]{10}_\d+_\d+(r\d+)?_\d+`

// defaultName matches the default names of all sinks, up to the extension of their format.
var defaultName = lazyregexp.New(`^` + transactionPattern + `_\d+(\.(br|brotli|bz2|deflate|gz|gzip|lz4|lzo|snappy|zlib|zst|zstd))?$`)

// replaceable returns the files of dir that a replacement with a limited scope is about. A file of an earlier run is
// replaced even if the format has changed since. A name without a transaction or a UUID could be anybody's.
func (s *sink) replaceable(ctx context.Context, dir string, kept []string) (inventory, error) {
	ownNames := s.naming.ownNames()
	return s.takeInventory(ctx, dir, kept, func(name string) bool {
		for _, format := range formats {
			if stem, ok := strings.CutSuffix(name, format.Suffix()); ok && stem != name && defaultName.MatchString(stem) {
				return true
			}
		}
		return s.naming.unique() && ownNames.MatchString(name)
	})
}

// removeInScope deletes the files of dir that a limited scope covers. The directories stay.
func (s *sink) removeInScope(ctx context.Context, dir string, kept []string) error {
	found, err := s.replaceable(ctx, dir, kept)
	if err != nil {
		return err
	}
	old := found.own
	if s.scope == scopeFormat {
		old = append(old, found.others...)
	}
	return s.removeDurably(ctx, dir, old)
}

// removeOtherFiles deletes what FORMAT covers outside the partitions that a job replaces. It runs between commits, so it
// does nothing unless the job's own files have its ID in their names.
func (s *sink) removeOtherFiles(ctx context.Context, jobID string, all []*transaction) error {
	knowsOwn := strings.Contains(s.naming.expression, transactionVar) && s.sharing <= 1
	if s.scope != scopeFormat || s.replaces != replacesPartitions || !knowsOwn {
		return nil
	}
	found, err := s.replaceable(ctx, s.dir, s.keptDirectories(all))
	if err != nil {
		return err
	}
	old := slices.DeleteFunc(found.others, func(e Info) bool { return strings.Contains(e.Path, "T_"+jobID+"_") })
	return s.removeDurably(ctx, s.dir, old)
}

// removeDurably deletes some files below dir.
func (s *sink) removeDurably(ctx context.Context, dir string, old []Info) error {
	if err := s.remove(ctx, old); err != nil {
		return writeError("delete the old files in", dir, err)
	}
	dirs := make([]string, len(old))
	for i, e := range old {
		dirs[i] = path.Dir(e.Path)
	}
	return s.sync(ctx, dirs) // else old files could come back after a power failure
}

// ownNames matches the results of name, and as few other names as possible.
func (n naming) ownNames() *regexp.Regexp {
	expression := strings.NewReplacer(
		regexp.QuoteMeta(transactionVar), transactionPattern,
		regexp.QuoteMeta(uuidVar), `[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}`,
		regexp.QuoteMeta(nowVar), n.timePattern(),
	).Replace(regexp.QuoteMeta(n.expression))
	numbers := `(_\d+(r\d+)?)*`
	if !n.single {
		numbers += `_\d+`
	}
	return regexp.MustCompile(`^` + expression + numbers + regexp.QuoteMeta(n.extension) + `$`)
}

var timeField = lazyregexp.New(`\d+|\pL+`)

// timePattern matches the values of ${now}, by the shape of one whose numbers are as long as possible.
func (n naming) timePattern() string {
	if n.now == nil {
		return regexp.QuoteMeta(nowVar)
	}
	longest := n.now(time.Date(2020, 12, 28, 22, 59, 59, 999_999_999, time.Local))
	return timeField.ReplaceAllStringFunc(regexp.QuoteMeta(longest), func(field string) string {
		if !unicode.IsDigit(rune(field[0])) {
			return `\pL+`
		}
		return fmt.Sprintf(`\d{%d,%d}`, (len(field)+1)/2, len(field)) // a pattern may omit leading zeros
	})
}
