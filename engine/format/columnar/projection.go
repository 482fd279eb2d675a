package columnar

import (
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/header"
)

// Projection selects the columns that a job reads.
type Projection struct {
	Declared *record.Schema // if nil or without columns, the columns of the files are used
	Columns  []string       // read_columns, in output order; if empty, all columns are read
}

func (p Projection) declares() bool { return p.Declared != nil && len(p.Declared.Columns) > 0 }

// Check reports selected columns that the declared schema does not have.
func (p Projection) Check() error {
	if !p.declares() {
		return nil
	}
	_, err := p.apply(p.Declared)
	return err
}

// names returns the columns that the job names, or nil if it reads all.
func (p Projection) names() []string {
	if len(p.Columns) == 0 && p.declares() {
		return p.Declared.Names()
	}
	return p.Columns
}

func (p Projection) includes(name string) bool {
	return len(p.Columns) == 0 || slices.ContainsFunc(p.Columns, func(c string) bool { return strings.EqualFold(c, name) })
}

// apply returns schema with only the selected columns.
func (p Projection) apply(schema *record.Schema) (*record.Schema, error) {
	if len(p.Columns) == 0 {
		return schema.Freeze(), nil
	}
	fields := make([]arrow.Field, len(schema.Columns))
	for i, c := range schema.Columns {
		fields[i].Name = c.Name
	}
	columns := make([]record.Column, len(p.Columns))
	for i, name := range p.Columns {
		at, err := fit.FindField(fields, name)
		if err == nil && at < 0 {
			err = advice.Errorf("the schema has no column %q, only %s", advice.Column(name), advice.Plain(header.List(schema.Names())))
		}
		if err != nil {
			return nil, advice.Errorf("read_columns: %w", err)
		}
		columns[i] = schema.Columns[at]
	}
	return schema.WithColumns(columns).Freeze(), nil
}
