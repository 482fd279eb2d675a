package jobgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/convert"
)

// Readers of a Parquet, ORC or Avro folder expect one type for a column in all files, so the existing files decide. Text is read
// in their types (typesInFiles), and what still differs when it reaches the sink is converted (fitToFolder).

// newFolderAdvice says how a column of a folder gets another type.
func newFolderAdvice(flags string) *advice.Message {
	return advice.New("copy the folder to a new one with %s --type COLUMN=TYPE, and add the rows there", advice.Plain(flags)).
		For(advice.Console, "choose another folder")
}

// addsFiles reports whether the files that the target has remain beside the new ones.
func (c Copy) addsFiles() bool {
	sink := &conf.Node{Kind: conf.Object, Fields: c.To.Settings}
	drops := strings.EqualFold(textOf(sink, "data_save_mode"), "DROP_DATA")
	recreates := strings.EqualFold(textOf(sink, "schema_save_mode"), "RECREATE_SCHEMA")
	return c.To.hasFiles() && !c.Replace && !drops && !recreates
}

// storedFiles describes a target of Parquet, ORC or Avro files. The result is empty for other formats, and if the files cannot be
// read, because a user may only be allowed to write. It fails if rows are added to files that have no common schema.
func (c Copy) storedFiles(ctx context.Context) (_ plugin.TargetInfo, notes []*advice.Message, _ error) {
	sink, err := c.To.sinkBlock(c.WriteRequest)
	if err != nil || !slices.Contains([]string{"parquet", "orc", "avro"}, formatOf(sink)) {
		return plugin.TargetInfo{}, nil, err
	}
	folder, known := c.targetFolder()
	if c.To.IsFile() || !known {
		return plugin.TargetInfo{New: c.To.IsFile()}, nil, nil
	}
	folder.Settings = slices.Concat(folder.Settings, filesOfSink(sink))
	found, err := survey(ctx, folder, FirstSample)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, file.ErrNoFiles) {
		return plugin.TargetInfo{New: true}, nil, nil
	}
	if err != nil {
		return plugin.TargetInfo{}, []*advice.Message{advice.New("The types do not depend on the target, which cannot be read: %v", err)}, nil
	}
	if err = found.open(ctx, infer.Target{}); err == nil {
		return plugin.TargetInfo{Columns: found.Source.Tables()[0].Columns}, nil, nil
	}
	if !c.addsFiles() {
		return plugin.TargetInfo{}, nil, nil
	}
	return plugin.TargetInfo{}, nil, withFlags(advice.Errorf("the files of the target cannot be read as one table: %s\n"+
		"  nothing was written", advice.Without(err)), "copy them one by one to a new folder with --type COLUMN=TYPE, and add the rows there")
}

func formatOf(block *conf.Node) string { return strings.ToLower(textOf(block, "file_format_type")) }

var quotedPlaceholder = lazyregexp.New(`\\\{.*?\\\}`)

// filesOfSink returns the options of a source that reads the files beside which a sink writes, with the types that they store.
func filesOfSink(sink *conf.Node) []*conf.Field {
	block := conf.ObjectOf(
		"file_format_type", formatOf(sink),
		"filename_extension", cmp.Or(textOf(sink, "filename_extension"), "."+formatOf(sink)),
		"recursive_file_scan", sink.Get("partition_by") != nil,
		"parse_partition_from_path", false,
		"plain_folder", true, // the sink decides
		textvalue.StrictnessOption.Key, textvalue.Exact.String(), // which tells instants from local times
	)
	if name := textOf(sink, "file_name"); name != "" {
		block.Put("file_filter_pattern", quotedPlaceholder.ReplaceAllLiteralString(regexp.QuoteMeta(path.Base(name)), ".*")+".*")
	}
	return block.Fields
}

// inFolder returns the column of a name in the files to which the rows are added, or the zero Column.
func (t table) inFolder(name string) record.Column {
	at := slices.IndexFunc(t.folder, func(c record.Column) bool { return c.Name == name })
	if at < 0 {
		at = slices.IndexFunc(t.folder, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if at < 0 {
		return record.Column{}
	}
	return t.folder[at]
}

// typesInFiles returns infer.Target.InFiles.
func (c Copy) typesInFiles(t table) func(column string) record.Type {
	if len(t.folder) == 0 {
		return nil
	}
	return func(column string) record.Type {
		if c.Query != "" && !c.queryKeeps(column) {
			return record.Type{}
		}
		return t.inFolder(cmp.Or(c.onlyChoice().Rename[column], column)).Type
	}
}

// fitToFolder sets the conversions that give the columns of a table the types of its folder, and fails if there is no exact one.
func (c Copy) fitToFolder(ctx context.Context, t *table) (notes []*advice.Message, _ error) {
	if len(t.folder) == 0 {
		return nil, nil
	}
	sink, err := c.planSink(ctx, *t)
	if err != nil {
		return nil, err
	}
	format := formatOf(sink.Options.Raw())
	for _, column := range sink.Schema.Columns {
		stored := t.inFolder(column.Name)
		if err := c.respell(t, sink.Schema, column.Name, stored.Name); err != nil {
			return nil, err
		}
		notes = append(notes, c.limit(t, column.Name, stored)...)
		own := convert.Target{Type: column.Type, Content: column.Content}
		wanted := convert.Target{Type: stored.Type, Content: stored.Content}
		sinkChoosesZone := column.LocalZone != nil || c.To.sets("parquet_avro_write_timestamp_as_int96") ||
			(column.Type.Kind == record.Timestamp && typemap.ClassOf(column) == typemap.Instants)
		changesZone := isTimestamp(own.Type) && isTimestamp(wanted.Type) && own.Type.Kind != wanted.Type.Kind && !sinkChoosesZone
		lacksContent := wanted.Type.Kind == record.String && wanted.Content != "" && wanted.Content != own.Content
		if storedAlike(format, own.Type, wanted.Type) && !changesZone && !lacksContent {
			continue
		}
		conflict := fmt.Sprintf("%s is %s, but the files of the target have it as %s", column.Name, own, wanted)
		// A conversion would have to guess the zone. A new transform would make an incremental copy start over.
		if changesZone || c.Choices.hasCursors() {
			return nil, advice.Errorf("column %s\n  nothing was written; to convert the new values, %s; to convert the old ones, %s",
				conflict, useType(column.Name, wanted.String()), newFolderAdvice(t.folderFlags))
		}
		t.fitted = append(t.fitted, ColumnType{column.Name, wanted})
		notes = append(notes, advice.New("Column %s, so it is converted. If a value does not fit, %s.", conflict, newFolderAdvice(t.folderFlags)))
	}
	return notes, nil
}

// respell gives a column of the sink's input the case that it has in the folder. Some readers would take it for another column.
func (c Copy) respell(t *table, input *record.Schema, name, stored string) error {
	if stored == "" || slices.Contains(input.Names(), stored) {
		return nil
	}
	if c.Choices.hasCursors() { // a new transform would make it start over
		return advice.Errorf("column %s is called %s in the files of the target\n  nothing was written; rename it in the source or in those files", name, stored)
	}
	if t.respelled.Rename == nil {
		t.respelled.Rename = map[string]string{}
	}
	t.respelled.Rename[name] = stored
	return nil
}

// planSink plans the job of a table, because only the plan knows the types that the source and the transforms deliver.
func (c Copy) planSink(ctx context.Context, t table) (plan.SinkTable, error) {
	j := &Job{tables: []table{t}}
	if err := c.write(j, false); err != nil {
		return plan.SinkTable{}, err
	}
	parsed, err := job.Parse("copy.conf", j.Text, job.Options{})
	if err != nil {
		return plan.SinkTable{}, errors.New("a name or path cannot be written in a job file") // the parser's error may quote a secret
	}
	service := jobs.Service{Host: jobs.Host{Services: plugin.Services{ReadUpload: c.From.readUpload}}}
	service.Host.HashKey = func(context.Context) ([]byte, error) { return make([]byte, 32), nil } // no row is read
	p, err := service.Plan(ctx, jobs.Draft{File: parsed})
	if err != nil {
		return plan.SinkTable{}, err
	}
	return p.Pipelines[0].Sinks[0].Tables[0], nil
}

func isTimestamp(t record.Type) bool {
	return t.Kind == record.Timestamp || t.Kind == record.TimestampTZ
}

// storedAlike reports whether files of a format store a type as the one that was read from them. It disregards time zones, and
// fields that only one of the two has.
func storedAlike(format string, own, stored record.Type) bool {
	own = fit.Plain(own)
	switch {
	case own.Kind == record.Null || stored.Kind == record.Null:
		return true
	case format == "orc" && isTimestamp(stored):
		return isTimestamp(own) || own.Kind == record.Time
	case format == "avro" && stored.Kind == record.Int:
		return own.Kind.Integer() && own.Kind != record.BigInt
	case isTimestamp(own) && isTimestamp(stored):
		return own.Nanos() == stored.Nanos()
	case own.Kind != stored.Kind:
		return false
	case own.Elem != nil:
		return storedAlike(format, *own.Elem, *stored.Elem)
	case own.Kind != record.Row:
		return own.Equal(stored)
	}
	return !slices.ContainsFunc(own.Fields, func(f record.Field) bool {
		at := slices.IndexFunc(stored.Fields, func(s record.Field) bool { return s.Name == f.Name })
		return at >= 0 && !storedAlike(format, f.Type, stored.Fields[at].Type)
	})
}
