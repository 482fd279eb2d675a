package file

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/columnar"
	jsonformat "seikan/engine/format/json"
	"seikan/engine/format/parquet"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// examinedRows is how many rows of a file are searched for a value that shows the form of a column.
const examinedRows = 50_000

// examinedBytes is how much of a file is searched for a mark.
const examinedBytes = 16 << 20

// chooseForms returns the forms that the existing files have. A column of which they have no values follows env.types.
// If that cannot be determined, a column gets the compatible form, because earlier releases wrote no other.
func (s *sink) chooseForms(ctx context.Context, log *slog.Logger) nativeColumns {
	chosen := nativeColumns{}
	var open []record.Column
	for _, c := range s.twoFormed() {
		chosen[c.Name] = false
		if compatible, native := s.forms(c); s.declare(compatible) != s.declare(native) || s.normalizes(c) {
			open = append(open, c)
		}
	}
	if len(open) == 0 || !s.upgraded {
		return chosen
	}
	files, certain, failure := s.recentFiles(ctx)
	for _, f := range files {
		found, whole, err := s.storedForms(ctx, f, open)
		failure = errors.Join(failure, err)
		certain = certain && whole
		open = slices.DeleteFunc(open, func(c record.Column) bool {
			native, known := found[c.Name]
			chosen[c.Name] = native
			return known
		})
		if len(open) == 0 {
			return chosen
		}
	}
	if failure != nil && s.native {
		log.Warn("the existing files cannot be examined, so the new ones get compatible types", "path", s.dir, "error", failure)
	}
	for _, c := range open {
		wanted := s.native || c.Type.Kind == record.TimestampTZ
		chosen[c.Name] = (wanted && certain && failure == nil) || s.normalizes(c)
	}
	return chosen
}

// storedForms returns the forms of those of some columns that a file has. whole indicates that it has no more to say.
func (s *sink) storedForms(ctx context.Context, info Info, columns []record.Column) (found nativeColumns, whole bool, err error) {
	reading, err := s.examination(columns)
	if err != nil {
		return nil, false, err
	}
	t := &table{sys: s.sys, root: s.dir, format: s.format, codec: s.codec}
	f := t.content(t.file(info))
	stored, err := reading.Schema(ctx, []plugin.File{f})
	if err != nil {
		return nil, false, err
	}
	if !s.hasOwnSchema() {
		if found, whole, err = formsOfValues(ctx, reading, f, stored, columns); err != nil {
			return found, whole, err
		}
		return found, whole, addMarkedForms(ctx, f, columns, found)
	}
	found = nativeColumns{}
	for _, c := range columns {
		switch at := stored.Index(c.Name); {
		case at < 0:
		case s.normalizes(c):
			wasInstant := c.Zone == s.zone && s.types != parquet.Types // without the setting, int96 has it in UTC, too
			found[c.Name] = wasInstant || slices.Contains(reading.(*columnar.Reading).StoredInstants(), c.Name)
		default:
			_, native := s.forms(c)
			found[c.Name] = stored.Columns[at].Content == native.Content && stored.Columns[at].Type.Kind == native.Type.Kind
		}
	}
	return found, true, nil
}

// examination returns a reading that shows how a file has some columns: in their types, or else as texts.
func (s *sink) examination(columns []record.Column) (plugin.FileReading, error) {
	texts := make([]record.Column, len(s.schema.Columns))
	for i, c := range s.schema.Columns {
		texts[i] = record.Column{Name: c.Name, Type: record.Of(record.String)}
	}
	declared := s.schema.WithColumns(texts)
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	block := s.sourceBlock(s.opts, columns)
	if s.hasOwnSchema() {
		declared, names = nil, nil
		block.Put(textvalue.StrictnessOption.Key, textvalue.Exact.String()) // which tells instants from local times
	}
	spec := &option.Spec{Name: s.connector.Name, Options: s.format.ReadOptions()}
	opts, problems := spec.Parse(spec.Pick(block))
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return s.format.Reading(opts, declared, names)
}

// formsOfValues is storedForms for a file without a schema. texts has the same columns as columns, as strings.
func formsOfValues(
	ctx context.Context, reading plugin.FileReading, f plugin.File, texts *record.Schema, columns []record.Column,
) (found nativeColumns, whole bool, err error) {
	task := plugin.Task{Action: "examine", Parallelism: 1, Attempt: 1, Log: slog.New(slog.DiscardHandler), Now: time.Now}
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return row.Err }
	rows, err := reading.Open(ctx, task, plugin.Split{}, f, plugin.Range{To: -1}, texts)
	if err != nil {
		return nil, false, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	found = nativeColumns{}
	for read := 0; read < examinedRows && len(found) < len(columns); {
		b, err := rows.Next(ctx)
		if errors.Is(err, plugin.ErrEnd) {
			return found, true, nil
		}
		if err != nil {
			return found, false, err
		}
		for i, c := range columns {
			_, known := found[c.Name]
			if best := bestEvidence(c, b.Data.Column(i).(*array.String)); best > noValue && !known {
				found[c.Name] = best.isNative()
			}
		}
		read += b.Rows()
		b.Release()
	}
	return found, false, nil
}

// addMarkedForms corrects the forms of the JSON columns whose values look like JSON texts, but are marked as embedded.
func addMarkedForms(ctx context.Context, f plugin.File, columns []record.Column, found nativeColumns) error {
	for _, c := range columns {
		if native, known := found[c.Name]; !known || native || c.Content != record.JSON {
			continue
		}
		marked, err := hasMark(ctx, f, c.Name)
		if err != nil {
			return err
		}
		found[c.Name] = marked
	}
	return nil
}

// hasMark reports whether a column has, near the start of a JSON file, the jsonformat.EmbeddedMark.
func hasMark(ctx context.Context, f plugin.File, column string) (marked bool, err error) {
	in, err := f.Open(ctx)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	mark := jsonformat.EmbeddedMark(column)
	window := make([]byte, 64<<10+len(mark))
	for kept, read := 0, 0; read < examinedBytes; kept = copy(window, window[len(window)-len(mark):]) {
		n, err := io.ReadFull(in, window[kept:])
		switch {
		case bytes.Contains(window[:kept+n], mark):
			return true, nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return false, nil
		case err != nil:
			return false, err
		}
		read += n
	}
	return false, nil
}

// evidence is what a value says about the form of its column. A greater one overrules a lesser one.
type evidence uint8

const (
	noValue      evidence = iota
	quotedScalar          // "1" is the JSON text of a number, unless it is an embedded string
	plainString           // "a" is no JSON text, so it is an embedded string
	compatibleValue
	nativeValue
)

func (e evidence) isNative() bool { return e == plainString || e == nativeValue }

func bestEvidence(c record.Column, texts *array.String) evidence {
	best := noValue
	for row := range texts.Len() {
		if texts.IsValid(row) {
			best = max(best, evidenceOf(c, texts.Value(row)))
		}
	}
	return best
}

// instantText matches the end of an instant. In an old file without a header, another column may be in its place.
var instantText = lazyregexp.New(`\d:\d\d(\.\d+)? ?(Z|UTC)$`)

// evidenceOf examines the text of a time, or the JSON text of a value in a JSON file.
func evidenceOf(c record.Column, text string) evidence {
	isTime := c.Content != record.JSON
	var inner string
	switch {
	case text == "":
		return noValue
	case isTime && instantText.MatchString(text):
		return nativeValue
	case isTime:
		return compatibleValue
	case json.Unmarshal([]byte(text), &inner) != nil: // not a string
		return nativeValue
	case !json.Valid([]byte(inner)):
		return plainString
	case strings.ContainsAny(strings.TrimSpace(inner)[:1], `{["`):
		return compatibleValue
	}
	return quotedScalar
}
