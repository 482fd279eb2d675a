package columnar

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/header"
)

// Each footer costs at least one request, so the schema comes from a few files: the first, the last, and others at equal
// distances between them. If they lack columns without which there is no schema, more files are searched.
const (
	sampled  = 16
	searched = 1000
)

// sample returns the indexes of the files that determine the schema. They depend only on n, so that all nodes get the same
// schema.
func sample(n int) []int {
	out := make([]int, min(n, sampled))
	for i := range out {
		out[i] = i
		if n > sampled {
			out[i] = i * (n - 1) / (sampled - 1)
		}
	}
	return out
}

// Schema returns the declared columns, after checking that those of the files can be converted to them. If none are
// declared, it returns the columns that any of the files has.
func (r *Reading) Schema(ctx context.Context, files []plugin.File) (*record.Schema, error) {
	schema := &record.Schema{}
	if r.Projection.Declared != nil {
		schema = r.Projection.Declared
	}
	if len(files) == 0 && !r.Projection.declares() {
		return schema.Freeze(), nil
	}
	s := &survey{Projection: r.Projection, keepsInstants: r.keepsInstants}
	if s.declares() {
		var err error
		if s.schema, err = s.apply(schema); err != nil || len(files) == 0 {
			return s.schema, err
		}
	}
	seen := sample(len(files))
	for _, i := range seen {
		if err := r.look(ctx, files[i], s); err != nil {
			return nil, err
		}
	}
	for i := 0; i < min(len(files), searched) && len(s.lost()) > 0; i++ {
		if slices.Contains(seen, i) {
			continue
		}
		if err := r.look(ctx, files[i], s); err != nil {
			return nil, err
		}
	}
	if lost := s.lost(); len(lost) > 0 {
		which := "none of the"
		if len(files) > searched {
			which += fmt.Sprintf(" first %d", searched)
		}
		return nil, retry.Permanent(fmt.Errorf("%s %s files, such as %s, has column %s; the job names %s, but the files have %s",
			which, r.Format, files[0].Name(), header.List(lost), header.List(s.names()), header.List(namesOf(s.fields))))
	}
	if s.schema != nil {
		return s.schema, nil
	}
	for i := range s.columns {
		s.columns[i].Type = known(s.columns[i].Type)
		if s.columns[i].LocalZone != nil {
			s.columns[i].Type.Kind = record.TimestampTZ
		}
	}
	return s.apply(schema.WithColumns(s.columns))
}

func (r *Reading) look(ctx context.Context, f plugin.File, s *survey) error {
	in, err := r.open(ctx, f)
	if err != nil {
		return err
	}
	defer in.source.Close()
	for _, name := range s.names() {
		if _, ok := f.Partition(name); ok {
			s.path = append(s.path, name)
		}
	}
	r.noteInstants(in.File)
	if err := s.add(in.File, f.Name()); err != nil {
		return in.source.Fail(err)
	}
	return nil
}

// survey collects the columns of files.
type survey struct {
	Projection
	schema  *record.Schema  // the declared one after the projection, or nil
	fields  []arrow.Field   // columns of all files
	columns []record.Column // the same with their types, unless there is a schema
	from    []string        // the first file that has each column
	path    []string        // columns that the job names and the path of a file has

	keepsInstants bool // see Reading.KeepInstants
}

func (s *survey) add(f File, name string) error {
	if s.schema != nil {
		if _, err := Match(f, s.schema); err != nil {
			return err
		}
	}
	before := s.fields
	related := len(s.fields) == 0 || s.names() != nil
	for i, field := range f.Fields() {
		at, err := fit.FindField(before, field.Name)
		if err != nil {
			return err
		}
		if at >= 0 && before[at].Name != field.Name && slices.Contains(namesOf(f.Fields()), before[at].Name) {
			at = -1 // another column of this file
		}
		if at < 0 {
			s.fields, s.from = append(s.fields, field), append(s.from, name)
		} else {
			related = true
		}
		if s.schema == nil {
			if err := s.addType(f, i, at); err != nil {
				return err
			}
		}
	}
	if !related {
		return unrelated(f, namesOf(before))
	}
	return nil
}

// unrelated returns the error for a file that has none of the columns of the others.
func unrelated(f File, columns []string) error {
	return fmt.Errorf("the file has different columns from the files before it: %s, not %s; select files of one table with file_filter_pattern",
		header.List(namesOf(f.Fields())), header.List(columns))
}

// addType adds column i of a file. at is its index in columns, or -1 if it is new.
func (s *survey) addType(f File, i, at int) error {
	field := f.Fields()[i]
	var t record.Type
	if s.includes(field.Name) {
		var err error
		if t, err = f.Type(i); err != nil {
			return advice.Errorf("column %q: %w; exclude it %s", advice.Column(field.Name), err, fit.WithReadColumns)
		}
	}
	own := record.Column{Name: field.Name, Type: t, Origin: record.Origin{Source: field.Type.String()}}
	if annotated, ok := f.(Annotated); ok {
		own.Content = annotated.Content(i)
	}
	if timed, ok := f.(Timed); ok && t.Kind.Integer() {
		own.Unit = timed.Unit(i)
	}
	if clocked, ok := f.(WallClocked); ok && s.keepsInstants && t.Kind == record.Timestamp && clocked.StoresInstants(i) {
		own.LocalZone = time.UTC
	}
	if at < 0 {
		s.columns = append(s.columns, own)
		return nil
	}
	if own.LocalZone == nil && t.Kind != record.Null {
		s.columns[at].LocalZone = nil
	}
	if own.Unit != s.columns[at].Unit && t.Kind.Integer() && s.columns[at].Type.Kind.Integer() {
		return advice.Errorf("column %q has durations in another unit than in %s; read the files separately",
			advice.Column(field.Name), advice.Place(s.from[at]))
	}
	s.columns[at].Content = mergeContents(s.columns[at], own)
	have := &s.columns[at].Type
	both, ok := merge(*have, t)
	if !ok {
		return advice.Errorf("column %q is %s, but %s in %s; declare the columns in schema, with one type for this one, "+
			"such as %s = %s, or exclude it %s",
			advice.Column(field.Name), advice.Plain(t), advice.Plain(*have), advice.Place(s.from[at]), advice.Plain(field.Name),
			advice.Plain(common(t, *have)), fit.WithReadColumns)
	}
	*have = both
	return nil
}

// common returns a type as which most values of two different types can be read.
func common(a, b record.Type) string {
	switch {
	case !a.Kind.Numeric() || !b.Kind.Numeric():
		return "string"
	case a.Kind == record.BigInt || b.Kind == record.BigInt:
		return "bigint" // pandas turns integers into floats when some are null
	}
	return "double"
}

// lost returns columns that the job names, no file has, and without which there is no schema: those without a declared
// type, or all. Others are null, as in SeaTunnel, which takes the columns of the files, whatever the schema says.
func (s *survey) lost() []string {
	var missing []string
	for _, name := range s.names() {
		if at, err := fit.FindField(s.fields, name); err == nil && at < 0 && !slices.Contains(s.path, name) {
			missing = append(missing, name)
		}
	}
	if s.schema != nil && len(missing) < len(s.names()) {
		return nil
	}
	return missing
}
