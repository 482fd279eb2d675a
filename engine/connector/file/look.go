package file

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/conf"
	"seikan/engine/format/compress"
	"seikan/engine/format/delimited"
	"seikan/engine/format/infer"
	"seikan/engine/job"
	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// look returns the function that finds out how to read the files at the path of a block.
func (c Connector) look(spec *option.Spec) plugin.Look {
	return func(ctx context.Context, job plugin.Job, block *conf.Node, size int64) (*plugin.Sight, error) {
		loose := *spec
		loose.Rules = nil
		opts, problems := loose.Parse(block)
		if err := problems.Err(); err != nil {
			return nil, err
		}
		s, err := c.sight(ctx, job, opts, size)
		if err != nil || !s.Untyped {
			return s, err
		}
		return s, c.types(ctx, job, spec, s, size)
	}
}

// seen is a file that was looked at.
type seen struct {
	Info
	format string
	*plugin.Recognized
}

// find lists the files of a block that is not a table yet.
func (c Connector) find(ctx context.Context, job plugin.Job, opts *option.Values) (sys System, root string, all found, err error) {
	root = opts.String("path")
	files, err := newFilter(opts)
	if err != nil {
		return nil, root, all, err
	}
	if sys, err = c.Open(ctx, job, opts); err != nil {
		return nil, root, all, err
	}
	all, err = files.list(ctx, sys, root)
	return sys, root, all, c.unusable(opts, root, err)
}

// sight looks at the files and compares them.
func (c Connector) sight(ctx context.Context, job plugin.Job, opts *option.Values, size int64) (*plugin.Sight, error) {
	sys, root, found, err := c.find(ctx, job, opts)
	if err != nil {
		return nil, err
	}
	if found.files.len() == 0 {
		return nil, fmt.Errorf("%s has no file to read: %s", root, found.leftOut())
	}
	var all []seen
	var skipped []string
	choices := chosen(&found.files, found.bytes() <= size && found.files.len() <= samplePieces)
	for _, choice := range choices {
		f := &input{sys: sys, info: choice.Info, relative: relative(root, choice.Path)}
		format, r, err := recognize(ctx, f, int(min(size/int64(len(choices)), delimited.MaxRow)))
		if err != nil {
			if len(choices) == 1 {
				return nil, err
			}
			skipped = append(skipped, fmt.Sprintf("%s cannot be read: %v.", choice.Path, err))
			continue
		}
		all = append(all, seen{choice.Info, format, r})
	}
	if len(all) == 0 {
		return nil, errors.New(strings.Join(skipped, "\n"))
	}
	if parts := apart(all); parts != nil {
		return &plugin.Sight{Files: found.files.len(), Bytes: found.bytes(), Parts: append(parts, skipped...)}, nil
	}
	s := compare(all)
	s.Notes = append(skipped, s.Notes...)
	s.Files, s.Bytes = found.files.len(), found.bytes()
	s.Block = opts.Raw().Clone()
	s.Block.Set("file_format_type", conf.Pos{}, conf.TextAt(conf.Pos{}, s.Format))
	if extension := onlyOf(all, &found.files, s.Format); extension != "" && !opts.Given("filename_extension") {
		s.Block.Set("filename_extension", conf.Pos{}, conf.TextAt(conf.Pos{}, extension))
	}
	for _, o := range s.Options {
		if s.Block.Get(o.Key) == nil {
			s.Block.Fields = append(s.Block.Fields, o)
		}
	}
	declare(s)
	return s, nil
}

// recognize finds out the format of a file.
func recognize(ctx context.Context, f *input, size int) (string, *plugin.Recognized, error) {
	r, err := f.Open(ctx)
	if err != nil {
		return "", nil, err
	}
	head := make([]byte, 512)
	n, err := io.ReadFull(r, head)
	if err = errors.Join(ignoreEnd(err), r.Close()); err != nil {
		return "", nil, fmt.Errorf("read %s: %w", f.Name(), err)
	}
	name := compress.FormatOf(head[:n])
	text := compress.Detect(f)
	for _, format := range []string{"parquet", "orc", "excel", "xml", "json", "csv", "text"} {
		if name != "" && name != format || name == "" && !slices.Contains(lineFormats, format) {
			continue
		}
		recognizer, ok := findFormat(format).(plugin.Recognizer)
		if !ok {
			return format, &plugin.Recognized{}, nil // it has its own schema
		}
		content := text
		if name != "" {
			content = f
		}
		if found, err := recognizer.Recognize(ctx, content, size); err != nil || found != nil {
			return format, found, err
		}
	}
	return "", nil, plugin.Permanent(fmt.Errorf("%s is neither text nor in a known format; they are %s", f.Name(), strings.Join(formatNames(), ", ")))
}

func ignoreEnd(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil
	}
	return err
}

// compare returns what the files have in common. The most frequent format is read, and all columns of its files.
func compare(all []seen) *plugin.Sight {
	counts := map[string]int{}
	for _, f := range all {
		counts[f.format]++
	}
	first := all[0]
	for _, f := range all {
		if counts[f.format] > counts[first.format] {
			first = f
		}
	}
	s := &plugin.Sight{Format: first.format, Recognized: *first.Recognized}
	s.Options, s.Columns = slices.Clone(s.Options), slices.Clone(s.Columns)
	for _, f := range all {
		if f.format != s.Format {
			s.Notes = append(s.Notes, fmt.Sprintf("%s is a %s file, not %s.", f.Path, f.format, s.Format))
			continue
		}
		if f.Path == first.Path {
			continue
		}
		// What differs is left out, because sources find the header and the delimiter of each file by themselves.
		// Those of xml are needed.
		s.Options = slices.DeleteFunc(s.Options, func(o *conf.Field) bool {
			same := slices.ContainsFunc(f.Options, func(p *conf.Field) bool { return p.Key == o.Key && p.Value.Text == o.Value.Text })
			if !same {
				s.Notes = append(s.Notes, fmt.Sprintf("%s has another %s than %s.", f.Path, o.Key, first.Path))
			}
			return !same && o.Key != delimited.Encoding.Key && s.Format != "xml"
		})
		var added []string
		if s.Columns, added = union(s.Columns, f.Columns); len(added) > 0 {
			s.Notes = append(s.Notes, fmt.Sprintf("%s also has %s.", f.Path, strings.Join(added, ", ")))
		}
		if _, lacks := union(f.Columns, s.Columns); len(lacks) > len(added) {
			s.Notes = append(s.Notes, fmt.Sprintf("%s lacks %s, which will be null.", f.Path, strings.Join(lacks, ", ")))
		}
	}
	return s
}

// apart describes the files if they have different tables: if some have less than half of their columns in common with the
// first one of the same format.
func apart(all []seen) []string {
	first := map[string]seen{}
	different := false
	for _, f := range all {
		other, ok := first[f.format]
		if !ok {
			first[f.format] = f
			continue
		}
		_, added := union(other.Columns, f.Columns)
		different = different || 2*len(added) > len(f.Columns)
	}
	if !different {
		return nil
	}
	parts := make([]string, len(all))
	for i, f := range all {
		names := make([]string, len(f.Columns))
		for n, c := range f.Columns {
			names[n] = c.Name
		}
		parts[i] = fmt.Sprintf("%s: %s, %s", f.Path, f.format, strings.Join(names, ", "))
	}
	return parts
}

// union adds the columns of another file, with types that fit both.
func union(columns, other []record.Column) (all []record.Column, added []string) {
	all = slices.Clone(columns)
	for _, c := range other {
		i := slices.IndexFunc(all, func(a record.Column) bool { return strings.EqualFold(a.Name, c.Name) })
		if i < 0 {
			all, added = append(all, c), append(added, c.Name)
			continue
		}
		all[i].Type = common(all[i].Type, c.Type)
	}
	return all, added
}

// common returns the type that has the values of both.
func common(a, b record.Type) record.Type {
	switch {
	case a.Equal(b) || b.Kind == record.Null:
		return a
	case a.Kind == record.Null:
		return b
	case a.Kind.Numeric() && b.Kind.Numeric():
		return record.Of(record.Double)
	case a.Kind == record.Array && b.Kind == record.Array:
		return record.ArrayOf(common(*a.Elem, *b.Elem))
	case a.Kind == record.Row && b.Kind == record.Row:
		fields := slices.Clone(a.Fields)
		for _, f := range b.Fields {
			if i := slices.IndexFunc(fields, func(o record.Field) bool { return o.Name == f.Name }); i >= 0 {
				fields[i].Type = common(fields[i].Type, f.Type)
			} else {
				fields = append(fields, f)
			}
		}
		return record.RowOf(fields...)
	}
	return record.Of(record.String)
}

// onlyOf returns the extension that all files of a format have and no others, or "" if all files have the format.
func onlyOf(all []seen, files *files, format string) string {
	extension := ""
	for _, f := range all {
		if f.format == format {
			extension = strings.ToLower(path.Ext(f.Path))
		}
	}
	for _, f := range all {
		if (f.format == format) != strings.EqualFold(path.Ext(f.Path), extension) {
			return ""
		}
	}
	for f := range files.all() {
		if !strings.EqualFold(path.Ext(f.Path), extension) {
			return extension
		}
	}
	return ""
}

// declare writes the columns into the block.
func declare(s *plugin.Sight) {
	if s.Columns == nil {
		return
	}
	for i := range s.Columns {
		s.Columns[i].Type = valued(s.Columns[i].Type)
	}
	schema := s.Block.Get("schema")
	if schema == nil {
		schema = conf.Entry("schema", &conf.Node{Kind: conf.Object})
		s.Block.Fields = append(s.Block.Fields, schema)
	}
	schema.Value.Set("fields", conf.Pos{}, job.FieldsOf(s.Columns))
}

// valued replaces the type of columns without values.
func valued(t record.Type) record.Type {
	switch t.Kind {
	case record.Null:
		return record.Of(record.String)
	case record.Array:
		return record.ArrayOf(valued(*t.Elem))
	case record.Row:
		fields := slices.Clone(t.Fields)
		for i := range fields {
			fields[i].Type = valued(fields[i].Type)
		}
		return record.RowOf(fields...)
	}
	return t
}

// types reads a sample as texts and finds out their types.
func (c Connector) types(ctx context.Context, job plugin.Job, spec *option.Spec, s *plugin.Sight, size int64) error {
	opts, problems := spec.Parse(s.Block)
	if err := problems.Err(); err != nil {
		return err
	}
	source, err := c.newSource(spec)(ctx, job, opts)
	if err != nil {
		return err
	}
	columns := make([]infer.Column, len(s.Columns))
	task := plugin.Task{Action: "look", Parallelism: 1, Attempt: 1, Log: slog.New(slog.DiscardHandler), Now: time.Now,
		Dirty: func(context.Context, plugin.DirtyRow) error { return nil }} // reported with the final types
	_, err = plugin.ReadSample(ctx, task, source, size, func(b *record.Batch) {
		for i := range columns {
			values := b.Data.Column(i).(*array.String)
			for row := range values.Len() {
				if values.IsValid(row) {
					columns[i].Add([]byte(values.Value(row)))
				}
			}
		}
	})
	if err != nil {
		return err
	}
	var spelling infer.Spelling
	var marked []string // columns in which a text stands for null
	for i := range columns {
		t := columns[i].Type()
		if t.Null != "" && s.Format == "xml" { // it has no null_format
			t = infer.Type{Type: record.Of(record.String), Doubt: fmt.Sprintf("it has the value %q", t.Null)}
		}
		if s.Columns[i].Type = spelling.Take(t); t.Doubt != "" {
			s.Notes = append(s.Notes, fmt.Sprintf("Column %s is read as text, because %s.", s.Columns[i].Name, t.Doubt))
		}
		if t.Null != "" && s.Columns[i].Type.Kind != record.String {
			marked = append(marked, s.Columns[i].Name)
		}
	}
	if len(marked) > 0 {
		where := "column " + marked[0]
		if len(marked) > 1 {
			where += fmt.Sprintf(" and %d more", len(marked)-1)
		}
		s.Notes = append(s.Notes, fmt.Sprintf("%q is read as null in %s. In columns of type string it stays text.", spelling.Null, where))
	}
	for _, o := range spelling.Options() {
		s.Block.Set(o.Key, conf.Pos{}, o.Value)
	}
	schema := s.Block.Get("schema")
	s.Block.Fields = append(slices.DeleteFunc(s.Block.Fields, func(f *conf.Field) bool { return f == schema }), schema)
	declare(s)
	return nil
}
