package json

import (
	"bytes"
	"context"
	stdjson "encoding/json"
	"errors"
	"io"
	"iter"
	"strings"
	"unicode/utf8"

	"seikan/engine/format/delimited"
	"seikan/engine/format/rowwise"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

// Files whose rows are not objects in a sequence are turned into JSON Lines while they are read, as a compressed file is unpacked.

// The values of layoutOption.
const (
	layoutObjects = "OBJECTS"
	layoutKeyed   = "KEYED"
	layoutColumns = "COLUMNS"
	layoutSplit   = "SPLIT"
	layoutArrays  = "ARRAYS"
	layoutHeader  = "ARRAYS_WITH_HEADER"
)

var layoutOption = option.Option{Key: "json_layout", Since: "0.6.0", Type: option.Enum, Default: layoutObjects,
	Choices: []string{layoutObjects, layoutKeyed, layoutColumns, layoutSplit, layoutArrays, layoutHeader},
	Doc: "json: how a file holds its rows. OBJECTS: one after the other, or in an array. KEYED: as the members of one object. " +
		"COLUMNS: in an object for each column, as pandas writes. SPLIT: in pandas' arrays `columns`, `index` and `data`. " +
		"These three put a row's name into `record_key`. " +
		"ARRAYS: in an array of arrays, with the columns `column1` and so on. ARRAYS_WITH_HEADER: likewise, but the first array names the columns."}

// keyColumn gets the name under which a file has a row.
const keyColumn = "record_key"

func checkLayout(opts *option.Values) error {
	if opts.String(rowField.Key) != "" {
		return opts.Problem(rowField.Key, "remove one of them", "cannot be combined with %s", layoutOption.Key)
	}
	return nil
}

// reshaping is the plugin.FileReading for other layouts than layoutObjects.
type reshaping struct {
	*files
	layout  string
	charset *delimited.Charset
}

// Schema implements plugin.FileReading.
func (r *reshaping) Schema(ctx context.Context, all []plugin.File) (*record.Schema, error) {
	var first []plugin.File
	if len(all) > 0 {
		first = append(first, reshaped{all[0], r.layout, r.charset})
	}
	return r.files.Schema(ctx, first)
}

// Cut implements plugin.FileReading.
func (r *reshaping) Cut(context.Context, plugin.File, int64) ([]plugin.Range, error) {
	return []plugin.Range{{From: 0, To: -1}}, nil
}

// Open implements plugin.FileReading.
func (r *reshaping) Open(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File, piece plugin.Range, schema *record.Schema) (plugin.SplitReader, error) {
	return r.files.Open(ctx, task, split, reshaped{f, r.layout, r.charset}, piece, schema)
}

// SamePrefix implements plugin.PrefixChecker.
func (r *reshaping) SamePrefix(ctx context.Context, f plugin.File, piece plugin.Range, at record.Position) (bool, error) {
	return r.files.SamePrefix(ctx, reshaped{f, r.layout, r.charset}, piece, at)
}

// NewRows takes the place of that of delimited.Source. A file with one value cannot grow without changing its end.
func (r *reshaping) NewRows(context.Context, plugin.File, plugin.File, int64) (delimited.Growth, error) {
	return delimited.Growth{}, nil
}

// reshaped is a file as JSON Lines.
type reshaped struct {
	plugin.File
	layout  string
	charset *delimited.Charset
}

func (reshaped) Size() int64 { return -1 }

func (reshaped) OpenAt(context.Context) (plugin.ReaderAtCloser, error) {
	return nil, plugin.ErrNotSeekable
}

func (f reshaped) Open(ctx context.Context) (io.ReadCloser, error) {
	in, err := f.File.Open(ctx)
	if err != nil {
		return nil, err
	}
	text, err := f.charset.Text(in)
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	d := &document{limit: rowwise.NewLimit(text), layout: f.layout}
	if mark, _ := d.limit.Peek(3); string(mark) == "\ufeff" { // an error comes again
		_, _ = io.CopyN(io.Discard, d.limit, 3) // cannot fail: the bytes are buffered
	}
	d.Decoder = stdjson.NewDecoder(d.limit)
	r := &lineReader{file: in}
	r.next, r.stop = iter.Pull2(d.lines)
	return r, nil
}

// lineReader reads the lines of a document.
type lineReader struct {
	file io.Closer
	next func() ([]byte, error, bool)
	stop func()
	rest []byte
	err  error
}

func (r *lineReader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 && r.err == nil {
		var more bool
		if r.rest, r.err, more = r.next(); !more {
			r.err = io.EOF
		}
	}
	if len(r.rest) == 0 {
		return 0, r.err
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func (r *lineReader) Close() error {
	r.stop()
	return r.file.Close()
}

// document is a file with one object or array.
type document struct {
	*stdjson.Decoder
	limit  *rowwise.Limit
	layout string
}

// errStopped ends a document whose reader is closed.
var errStopped = errors.New("stopped")

func (d *document) lines(yield func([]byte, error) bool) {
	emit := func(row []byte) error {
		d.limit.Reset()
		if !yield(append(textvalue.CompactJSON(nil, row), '\n'), nil) {
			return errStopped
		}
		return nil
	}
	var err error
	switch d.layout {
	case layoutKeyed:
		err = d.each('{', func(key string, row []byte) error { return emit(withKey(key, row)) })
	case layoutColumns:
		err = d.transpose(emit)
	case layoutSplit:
		err = d.joinSplit(emit)
	default:
		err = d.nameValues(emit)
	}
	_, isSyntax := errors.AsType[*stdjson.SyntaxError](err)
	switch {
	case err == nil, err == errStopped:
	case err == io.EOF, err == io.ErrUnexpectedEOF:
		yield(nil, retry.Permanent(advice.Errorf("the file ends inside its JSON")))
	case isSyntax, errors.Is(err, rowwise.ErrTooLong):
		yield(nil, retry.Permanent(advice.Errorf("after byte %d: %w", d.InputOffset(), err)))
	default:
		yield(nil, err)
	}
}

func (d *document) misfit(expected string) error {
	return retry.Permanent(advice.Errorf("after byte %d: %s = %s expects %s",
		d.InputOffset(), advice.Option(layoutOption.Key), advice.Plain(d.layout), advice.Plain(expected)))
}

// each calls f for the members of the object or the elements of the array that is all of the file.
func (d *document) each(open stdjson.Delim, f func(name string, value []byte) error) error {
	token, err := d.Token()
	if err != nil {
		return err
	}
	if token != open {
		return d.misfit(open.String())
	}
	for d.More() {
		name := ""
		if open == '{' {
			if token, err = d.Token(); err != nil {
				return err
			}
			name, _ = token.(string) // the decoder allows nothing else here
		}
		if strings.ContainsRune(name, utf8.RuneError) { // with which the decoder replaces what is invalid
			return d.misfit("names in UTF-8")
		}
		var value stdjson.RawMessage
		if err := d.Decode(&value); err != nil {
			return err
		}
		if err := f(name, value); err != nil {
			return err
		}
	}
	if _, err := d.Token(); err != nil {
		return err
	}
	if _, err = d.Token(); err == nil {
		return d.misfit("the end of the file")
	}
	if err == io.EOF {
		return nil
	}
	return err
}

// withKey adds keyColumn to an object. It returns other values as they are, for the scanner to reject.
func withKey(key string, row []byte) []byte {
	if row[0] != '{' {
		return row
	}
	out := addMember([]byte{'{'}, keyColumn, textvalue.AppendJSONString(nil, key))
	if row[textvalue.SkipSpace(row, 1)] != '}' {
		out = append(out, ',')
	}
	return append(out, row[1:]...)
}

// addMember adds to an object that is not closed yet.
func addMember(object []byte, name string, value []byte) []byte {
	if len(object) > 1 {
		object = append(object, ',')
	}
	return append(append(textvalue.AppendJSONString(object, name), ':'), value...)
}

// transpose emits the rows of layoutColumns. They are all in memory, so the file can only be as long as a row.
func (d *document) transpose(emit func(row []byte) error) error {
	var keys []string
	rows := map[string][]byte{}
	size := 0
	err := d.each('{', func(column string, values []byte) error {
		if values[0] != '{' {
			return d.misfit("an object for each column")
		}
		_, err := textvalue.JSONMembers(values, 0, func(name, value []byte) error {
			key := string(name)
			if rows[key] == nil {
				keys = append(keys, key)
				rows[key] = []byte{'{'}
			}
			if size += len(column) + len(value); size > 4*delimited.MaxRow {
				return d.misfit("fewer values; export the rows as records")
			}
			rows[key] = addMember(rows[key], column, value)
			return nil
		})
		return retry.Permanent(err)
	})
	for i := 0; err == nil && i < len(keys); i++ {
		err = emit(withKey(keys[i], append(rows[keys[i]], '}')))
	}
	return err
}

// nameValues emits the rows of an array of arrays. One with another length than the first stays an array, for the scanner to reject.
func (d *document) nameValues(emit func(row []byte) error) error {
	var names []string
	return d.each('[', func(_ string, row []byte) error {
		values := elements(row)
		if names == nil && d.layout == layoutHeader {
			names = infer.Distinct(texts(values))
			return nil
		}
		if names == nil {
			names = infer.Distinct(make([]string, len(values)))
		}
		if len(values) != len(names) || row[0] != '[' {
			return emit(row)
		}
		return emit(objectOf(names, values))
	})
}

// objectOf returns an object with a value for each name.
func objectOf(names []string, values [][]byte) []byte {
	object := []byte{'{'}
	for i, value := range values {
		object = addMember(object, names[i], value)
	}
	return append(object, '}')
}

// elements returns those of a valid value, or nil if it is no array.
func elements(array []byte) (values [][]byte) {
	if array[0] != '[' {
		return nil
	}
	_ = textvalue.JSONElements(array, func(value []byte) error { // array is valid
		values = append(values, value)
		return nil
	})
	return values
}

// texts returns valid values as a CSV file would have them.
func texts(values [][]byte) []string {
	out := make([]string, len(values))
	for i, value := range values {
		if stdjson.Unmarshal(value, &out[i]) != nil {
			out[i] = string(bytes.TrimSpace(value))
		}
	}
	return out
}
