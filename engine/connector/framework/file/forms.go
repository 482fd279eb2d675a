package file

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	jsonformat "seikan/engine/format/json"
	"seikan/engine/format/parquet"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// nativeColumns says, for the columns that have two forms, whether they get the native one: UUID or JSON instead of a
// string, or an instant instead of a local time. The save modes decide that from the files that exist (stored.go), and
// pass it to all writers in a note. A column without an entry keeps its Type and is written without its Content.
type nativeColumns map[string]bool

// nativeFormat is a format whose types have rules for a Content.
type nativeFormat interface {
	// NativeWriting is Writing, but stores each column that has a Content in the type for that content.
	NativeWriting(opts *option.Values, schema *record.Schema) (plugin.FileWriting, error)
}

// forms returns a column as it is written with compatible and with native types.
func (s *sink) forms(c record.Column) (compatible, native record.Column) {
	compatible = c
	compatible.Content = ""
	native = compatible
	if s.types == nil {
		return compatible, native
	}
	switch rule, _ := s.types.Rule(c, true); {
	case s.normalizes(c):
		native.Type = fit.WithTimestamps(c.Type, record.TimestampTZ)
	case rule.Native:
		native.Content = c.Content
	case c.Type.Kind == record.Timestamp && typemap.WantsInstants(c):
		native.Type.Kind = record.TimestampTZ
	case c.Type.Kind == record.TimestampTZ && c.LocalZone != nil:
		compatible.Type.Kind = record.Timestamp
	}
	return compatible, native
}

// normalizes reports whether the local times of a column become instants in new files, as SeaTunnel writes them.
func (s *sink) normalizes(c record.Column) bool {
	return s.zone != nil && s.format.Name() == "parquet" && c.Type.Contains(record.Timestamp) && !c.Type.Contains(record.TimestampTZ)
}

// writtenFormat returns the format with what SeaTunnel's forms change in it.
func (s *sink) writtenFormat() plugin.Format {
	staysLocal := func(c record.Column) bool { return s.normalizes(c) && !s.chosen[c.Name] }
	switch {
	case s.zone == nil:
	case s.format.Name() == "parquet" && !slices.ContainsFunc(s.schema.Columns, staysLocal):
		return parquet.Format{WriterZone: s.zone.String()} // the type int96 does not show it
	case s.format.Name() == "json":
		return jsonformat.Format{Stripped: true}
	}
	return s.format
}

// twoFormed returns the columns of the files that have two forms.
func (s *sink) twoFormed() []record.Column {
	return slices.DeleteFunc(slices.Clone(s.schema.Columns), func(c record.Column) bool {
		compatible, native := s.forms(c)
		return compatible.Content == native.Content && compatible.Type.Equal(native.Type)
	})
}

// withForms returns a copy of the sink that writes the chosen forms.
func (s *sink) withForms(chosen nativeColumns) (*sink, error) {
	out := *s
	out.chosen = chosen
	columns := make([]record.Column, len(s.schema.Columns))
	for i, c := range s.schema.Columns {
		compatible, native := s.forms(c)
		switch isNative, decided := chosen[c.Name]; {
		case isNative:
			columns[i] = native
		case decided:
			columns[i] = compatible
		default:
			columns[i] = compatible
			columns[i].Type = c.Type
		}
	}
	out.written = s.schema.WithColumns(columns)
	format := out.writtenFormat()
	writing := format.Writing
	if slices.ContainsFunc(columns, func(c record.Column) bool { return c.Content != "" }) {
		writing = format.(nativeFormat).NativeWriting // only such a format has native rules
	}
	var err error
	out.writing, err = writing(s.opts, out.written)
	return &out, err
}

// keepsForm reports whether column i of the files is written as it arrives.
func (s *sink) keepsForm(i int) bool {
	return s.schema.Columns[i].Type.Equal(s.written.Columns[i].Type)
}

// convert returns the values of column i of the files in the form in which they are written. The caller releases them.
func (s *sink) convert(i int, values arrow.Array) arrow.Array {
	in, out := s.schema.Columns[i], s.written.Columns[i].Type
	if s.keepsForm(i) {
		values.Retain()
		return values
	}
	from, to := cmp.Or(in.Zone, s.zone), time.UTC
	if out.Kind == record.Timestamp {
		from, to = time.UTC, in.LocalZone
	}
	return fit.RezoneAs(values, from, to, out)
}

// formsNote returns the key of the note with the nativeColumns.
func (s *sink) formsNote() notekey.Key {
	return notekey.FileForms(uuidOf(s.connector.Name, s.dir, s.format.Name(), s.naming.expression, s.schema.Table()))
}

// decideForms chooses the forms for the whole job, and reports what they lose.
func (s *sink) decideForms(ctx context.Context, task plugin.Task) error {
	chosen := s.chooseForms(ctx, task.Log)
	decided, err := s.withForms(chosen)
	if err != nil {
		return err
	}
	decided.reportLosses(task)
	decided.warnOfKeptTimes(task)
	if len(chosen) == 0 || task.Notes == nil {
		return ctx.Err()
	}
	text, err := json.Marshal(chosen)
	if err != nil {
		return err
	}
	return task.Notes.Set(ctx, s.formsNote(), string(text))
}

// warnOfKeptTimes names the columns that do not get SeaTunnel's form, although the job asks for it.
func (s *sink) warnOfKeptTimes(task plugin.Task) {
	for _, c := range s.twoFormed() {
		if s.zone != nil && c.Content == "" && s.chosen[c.Name] != s.normalizes(c) {
			warn(task, advice.Errorf("column %s keeps the form of the times in %s; for SeaTunnel's, choose an empty directory",
				advice.Column(c.Name), advice.Place(s.dir)))
		}
	}
}

// warn shows a warning in the log of a run, or in the result of a check.
func warn(task plugin.Task, warning error) {
	if task.DryRun {
		task.Doubt(warning)
		return
	}
	advice.Warn(task.Log, warning)
}

// decidedForms returns what decideForms has chosen. A job that an earlier release began has chosen nothing.
func (s *sink) decidedForms(ctx context.Context, task plugin.Task) (nativeColumns, error) {
	if task.Notes == nil { // outside a job
		return s.chooseForms(ctx, task.Log), nil
	}
	text, err := task.Notes.Get(ctx, s.formsNote())
	if err != nil || text == "" {
		return nil, err
	}
	var chosen nativeColumns
	if err := json.Unmarshal([]byte(text), &chosen); err != nil {
		return nil, fmt.Errorf("read which types the files in %s get: %w", s.dir, err)
	}
	return chosen, nil
}

// learnForms makes the writer use the forms of the job. It must be called before rows or files are written.
func (w *writer) learnForms(ctx context.Context) error {
	if w.knowsForms {
		return nil
	}
	if len(w.sink.twoFormed()) > 0 {
		chosen, err := w.sink.decidedForms(ctx, w.task)
		if err != nil {
			return err
		}
		decided, err := w.sink.withForms(chosen)
		if err != nil {
			return err
		}
		w.sink = decided
	}
	w.knowsForms = true
	return nil
}
