package columnar

import (
	"errors"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Evolving is a File whose schema says how to read its columns from files that lack them.
type Evolving interface {
	// Aliases returns the former names of a column.
	Aliases(column int) []string
	// Default returns an array with the value of a column in rows without it, or nil for null.
	Default(column int) arrow.Array
}

// fallback says how to read a column from a file that lacks it.
type fallback struct {
	aliases []string
	value   arrow.Array // see Evolving.Default
}

// fallbacks are by the name of the column in lower case.
type fallbacks map[string]fallback

// add notes the fallbacks that a file declares. Its defaults replace those of the files before it.
func (all fallbacks) add(f File) {
	evolving, ok := f.(Evolving)
	if !ok {
		return
	}
	for i, field := range f.Fields() {
		key := strings.ToLower(field.Name)
		known := all[key]
		for _, alias := range evolving.Aliases(i) {
			if !slices.Contains(known.aliases, alias) {
				known.aliases = append(known.aliases, alias)
			}
		}
		if value := evolving.Default(i); value != nil {
			known.value = value
		}
		all[key] = known
	}
}

// apply completes the result of Match with aliases and defaults. A value in the path of the file precedes them.
func (all fallbacks) apply(in *input, columns []Column, schema *record.Schema) error {
	for i, c := range schema.Columns {
		if _, inPath := in.file.Partition(c.Name); columns[i].Index >= 0 || inPath {
			continue
		}
		var err error
		if at := all.renamed(in.File, c.Name, schema); at >= 0 {
			columns[i].Index = at
			columns[i].Convert, err = To(in.ReadType(at, c.Type), c.Type)
		} else if value := all[strings.ToLower(c.Name)].value; value != nil {
			columns[i].HasDefault = true
			columns[i].Convert, err = constant(value, c.Type)
		}
		if err != nil {
			return advice.Errorf("column %q: %w", advice.Column(c.Name), err)
		}
	}
	return nil
}

// renamed returns the index that a column has in a file under a former name, or under a later one that the schema lacks; or else -1.
func (all fallbacks) renamed(f File, name string, schema *record.Schema) int {
	evolving, ok := f.(Evolving)
	if !ok {
		return -1
	}
	for i, field := range f.Fields() {
		isFormer := slices.Contains(all[strings.ToLower(name)].aliases, field.Name)
		isLater := slices.Contains(evolving.Aliases(i), name) && schema.Index(field.Name) < 0
		if isFormer || isLater {
			return i
		}
	}
	return -1
}

// constant returns a Converter that replaces each value with the only one of an array, as type t.
func constant(value arrow.Array, t record.Type) (fit.Converter, error) {
	convert, err := To(value.DataType(), t)
	if err != nil {
		return nil, err
	}
	var wrong error
	one, err := convert(value, func(_ int, err error) { wrong = err })
	return repeat(one), errors.Join(wrong, err)
}
