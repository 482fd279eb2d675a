package columnar

import (
	"errors"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Match finds the columns of schema in a file by name, and how to convert them. Columns that the file lacks have index -1
// and a Converter that makes nulls from any array.
func Match(f File, schema *record.Schema) ([]Column, error) {
	columns := make([]Column, len(schema.Columns))
	for i, c := range schema.Columns {
		at, err := fit.FindField(f.Fields(), c.Name)
		if err != nil {
			return nil, err
		}
		columns[i] = Column{Index: at, Type: c.Type, Convert: fit.Nulls(c.Type)}
		if at < 0 {
			continue
		}
		if columns[i].Convert, err = To(f.ReadType(at, c.Type), c.Type); err != nil {
			return nil, advice.Errorf("column %q: %w", advice.Column(c.Name), err)
		}
	}
	return columns, nil
}

// constants lets columns that the file lacks take their value from its path, if that has a directory with their name.
func constants(f plugin.File, columns []Column, schema *record.Schema) error {
	for i, c := range columns {
		if c.Index >= 0 {
			continue
		}
		name := schema.Columns[i].Name
		value, ok := f.Partition(name)
		if !ok {
			continue
		}
		b := array.NewStringBuilder(memory.DefaultAllocator)
		b.Append(value)
		text := b.NewStringArray()
		convert, err := To(text.DataType(), c.Type)
		if err != nil {
			return advice.Errorf("column %q, from the path: %w", advice.Column(name), err)
		}
		var wrong error
		one, err := convert(text, func(_ int, err error) { wrong = err })
		if err = errors.Join(wrong, err); err != nil {
			return advice.Errorf("column %q, from the path: %w", advice.Column(name), err)
		}
		columns[i].Convert = repeat(one)
	}
	return nil
}

// repeat returns a Converter that replaces each value with the first one of an array.
func repeat(value arrow.Array) fit.Converter {
	return func(arr arrow.Array, _ fit.Reject) (arrow.Array, error) {
		for value.Len() < arr.Len() { // for the first batch, since the others are not longer
			var err error
			if value, err = array.Concatenate([]arrow.Array{value, value}, memory.DefaultAllocator); err != nil {
				return nil, err
			}
		}
		return array.NewSlice(value, 0, int64(arr.Len())), nil
	}
}

// Distinct renames columns that have the same name as an earlier one: a, a and a become a, a_1 and a_2.
func Distinct(fields []arrow.Field) {
	taken := make(map[string]bool, len(fields))
	for _, f := range fields {
		taken[f.Name] = true
	}
	if len(taken) == len(fields) {
		return
	}
	seen := make(map[string]bool, len(fields))
	for i, f := range fields {
		if !seen[f.Name] {
			seen[f.Name] = true
			continue
		}
		for n := 1; taken[fields[i].Name]; n++ {
			fields[i].Name = fmt.Sprintf("%s_%d", f.Name, n)
		}
		taken[fields[i].Name] = true
	}
}

func namesOf(fields []arrow.Field) []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.Name
	}
	return names
}
