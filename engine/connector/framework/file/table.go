package file

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"syscall"

	"seikan/engine/format/columnar"
	"seikan/engine/format/compress"
	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
	"seikan/engine/record/textvalue"
)

// table is one table of a source: a set of files and how to read them.
type table struct {
	sys     System
	root    string
	format  plugin.Format
	reading plugin.FileReading
	codec   compress.Codec
	archive string // value of archive_compress_codec, or ""
	stamps  bool   // see stamp.go
	found   listResult

	onlyNew  bool   // discovery_mode is new
	onChange string // on_changed_file
	// comparesContent indicates that the list of delivered data gets digests, by which changes are judged.
	comparesContent bool
	withdraws       bool       // all nodes know the entries of withdraw.go and moved.go
	rootVaries      bool       // the path has a variable
	compared        sync.Map   // the answers of stillHas
	successors      successors // see relocate
	successorsOnce  sync.Once

	partitioned bool     // parse_partition_from_path
	partitions  []string // columns taken from the path, in addition to those of the schema
	// readsAllPartitions indicates that the job wants a column for each partition directory.
	readsAllPartitions bool
	nameColumn         string         // file_name_column
	body               *record.Schema // columns taken from the files
	schema             *record.Schema // all of them
}

func (c Connector) newTable(ctx context.Context, run plugin.Job, opts *option.Values) (*table, error) {
	t := &table{format: findFormat(opts.String("file_format_type")),
		onlyNew: opts.String("discovery_mode") == discoverNew, onChange: opts.String("on_changed_file")}
	if opts.String("discovery_mode") == discoverOnce && !run.Has(release.LaterOptions) {
		return nil, opts.Problem("discovery_mode", "until then, use all", "%s needs release 0.6.0 on all nodes", discoverOnce)
	}
	own := t.format.ReadOptions()
	if err := checkChoices(opts, t.format.Name(), own); err != nil {
		return nil, err
	}
	ignoreOthers(opts, t.format, plugin.Format.ReadOptions)
	if !t.onlyNew {
		opts.Ignore("on_changed_file", "it applies only to discovery_mode = new")
	}
	var err error
	if t.root, err = c.sourcePath(opts); err != nil {
		return nil, err
	}
	if t.codec, err = codecOf(opts, t.format, nil, compress.ReadOption()); err != nil {
		return nil, err
	}
	if kind := opts.String(compress.ArchiveOptionKey); kind != "none" && !(opts.Bool(asDirectory.Key) && namesContainer(opts)) {
		t.archive = kind
		if archiveSuffixes[t.format.Name()] == nil {
			return nil, opts.Problem(compress.ArchiveOptionKey, readAsDirectory, "%s files are not read from archives", t.format.Name())
		}
	}
	files, err := newFilter(opts)
	if err != nil {
		return nil, err
	}
	if t.sys, err = c.Open(ctx, run, opts); err != nil {
		return nil, err
	}
	if t.found, err = files.list(ctx, t.sys, t.root); err != nil {
		if connection, ok := errors.AsType[conf.Diagnostic](err); ok {
			return nil, connection
		}
		if permanent(err) {
			label := "an existing file or directory is needed"
			if errors.Is(err, fs.ErrPermission) {
				label = "a path that the job may read is needed"
			} else if strings.Contains(t.root, "*") {
				label = noWildcards
			}
			problem := opts.Problem("path", label, "%v", err)
			problem.Cause = err
			err = problem
		}
		return nil, err
	}
	if err := c.refuseTableSource(ctx, run, opts, t.sys, t.root, t.found.table); err != nil {
		return nil, err
	}
	declared, name, err := declaration(opts, t.found.files.len() == 0)
	if err != nil {
		return nil, err
	}
	if err := t.columns(ctx, run, opts, declared, name); err != nil {
		return nil, err
	}
	return t, nil
}

// declaration reads the schema block. It returns the declared columns, or nil if there are none, and the table's
// name. For formats with their own columns, the block may contain only the name. It may be empty if there are no files.
func declaration(opts *option.Values, noFiles bool) (*record.Schema, record.TablePath, error) {
	tree := opts.Tree("schema")
	if tree == nil {
		return nil, record.TablePath{}, nil
	}
	if noFiles && tree.Kind == conf.Object && len(tree.Fields) == 0 {
		return (&record.Schema{Columns: []record.Column{{Name: delimited.Content, Type: record.Of(record.String)}}}).Freeze(), record.TablePath{}, nil
	}
	if tree.Lookup("fields") != nil || tree.Lookup("columns") != nil || tree.Lookup("table") == nil {
		declared, err := schemaconf.ParseSchema(tree)
		if err != nil {
			return nil, record.TablePath{}, err
		}
		return declared, declared.Path, nil
	}
	first := tree.Lookup("schema_first")
	name, err := record.ParseTablePath(tree.Lookup("table").Value.Text, first != nil && strings.EqualFold(first.Value.Text, "true"))
	if err != nil {
		return nil, name, opts.Problem("schema", "table = \"database.table\"", "%v", err)
	}
	return nil, name, nil
}

// columns determines the schemas.
func (t *table) columns(ctx context.Context, run plugin.Job, opts *option.Values, declared *record.Schema, name record.TablePath) error {
	t.partitioned = opts.Bool("parse_partition_from_path")
	if t.partitioned && t.found.files.len() > 0 {
		t.partitions = partitionNames(t.found.files.at(0).Path)
	}
	wanted := opts.List("read_columns")
	t.readsAllPartitions = t.partitioned && wanted == nil
	if t.nameColumn = opts.String(NameColumn.Key); t.nameColumn != "" && len(wanted) > 1 {
		wanted = slices.DeleteFunc(slices.Clone(wanted), func(name string) bool { return name == t.nameColumn })
	}
	if len(t.partitions) > 0 && wanted != nil {
		wanted = slices.DeleteFunc(slices.Clone(wanted), func(name string) bool {
			return slices.Contains(t.partitions, name) && (declared == nil || declared.Index(name) < 0)
		})
		if len(wanted) == 0 {
			return opts.Problem("read_columns", "at least one column of the files", "it names only partition columns, which are always included")
		}
	}
	var err error
	if t.reading, err = t.format.Reading(opts, declared, wanted); err != nil {
		return err
	}
	if r, ok := t.reading.(*columnar.Reading); ok && !opts.Given(textvalue.StrictnessOption.Key) {
		r.ShowInstantsIn(run.SeaTunnelZone)
		if run.NativeTypes {
			r.KeepInstants()
		}
	}
	if r, ok := t.reading.(*delimited.Source); ok {
		r.ReadsComments = func(ctx context.Context) (bool, error) { return run.Predates(ctx, release.SkippedComments) }
	}
	files, done, err := t.inputs(ctx)
	if err != nil {
		return err
	}
	defer done()
	if t.body, err = t.reading.Schema(ctx, files); err != nil {
		return err
	}
	t.body = t.body.WithColumns(t.body.Columns) // a copy
	t.body.Path = name
	t.partitions = slices.DeleteFunc(t.partitions, func(name string) bool { return t.body.Index(name) >= 0 })
	t.schema = t.body
	if len(t.partitions) > 0 {
		columns := slices.Clone(t.body.Columns)
		for _, name := range t.partitions {
			columns = append(columns, record.Column{Name: name, Type: record.Of(record.String)})
		}
		t.schema = t.body.WithColumns(columns)
		t.schema.PartitionKeys = slices.Clone(t.partitions)
	}
	return t.addNameColumn(opts)
}

// inputs returns all files as the format sees them. Of archives, it returns only the first entry of the first one,
// which can be read until done is called.
func (t *table) inputs(ctx context.Context) (files []plugin.File, done func(), err error) {
	done = func() {}
	if t.archive == "" {
		for _, info := range t.found.files.some() {
			files = append(files, t.content(t.file(info)))
		}
		return files, done, nil
	}
	if t.found.files.len() == 0 {
		return nil, done, nil
	}
	entries, err := compress.Open(ctx, t.file(t.found.files.at(0)), t.archive, t.entryFilter().selects)
	if err != nil {
		return nil, done, err
	}
	entry, err := entries.Next()
	if err != nil {
		entries.Close()
		if err == io.EOF {
			err = nil
		}
		return nil, done, err
	}
	return []plugin.File{compress.File(entry, t.codec)}, func() { entries.Close() }, nil
}

// content returns a file decompressed. If the job names no codec, the first bytes of the file tell it.
func (t *table) content(f plugin.File) plugin.File {
	if t.codec.None() && slices.Contains(lineFormats, t.format.Name()) {
		return compress.Detect(f)
	}
	return compress.File(f, t.codec)
}

// divisible reports whether a file may be read in several pieces.
func (t *table) divisible(f Info) bool {
	return t.archive == "" && t.codec.None() && !t.found.isEntry(f.Path)
}

// file returns an input file for a format.
func (t *table) file(info Info) *input {
	return &input{sys: t.found.system(t.sys), info: info, relative: relative(t.root, info.Path), partitioned: t.partitioned}
}

// relative returns the path below root, or the file name if root is the file.
func relative(root, full string) string {
	if rest, ok := strings.CutPrefix(full, strings.TrimSuffix(root, "/")+"/"); ok {
		return rest
	}
	return full[strings.LastIndexByte(full, '/')+1:]
}

// permanent reports whether a retry would not help.
func permanent(err error) bool {
	return slices.ContainsFunc([]error{fs.ErrNotExist, fs.ErrPermission, fs.ErrInvalid, syscall.ENOTDIR, syscall.EISDIR, syscall.EROFS, syscall.ENAMETOOLONG},
		func(cause error) bool { return errors.Is(err, cause) })
}

func openError(path string, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = advice.Errorf("the file was deleted after the job started: %w", err)
	}
	err = advice.Errorf("read %s: %w", advice.Place(path), err)
	if permanent(err) {
		err = retry.Permanent(err)
	}
	return err
}

var noWildcards = advice.Define("path has no wildcards; name the directory and %s", advice.Set("file_filter_pattern", ""))

var _ plugin.UTCSource = (*source)(nil)

// StoredInstants implements plugin.UTCSource.
func (s *source) StoredInstants(name string) []string {
	for _, t := range s.tables {
		if r, ok := t.reading.(*columnar.Reading); ok && t.schema.Table() == name {
			return r.StoredInstants()
		}
	}
	return nil
}
