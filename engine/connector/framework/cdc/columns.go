package cdc

import (
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// Policy is what happens when the columns of a table change.
type Policy string

// The policies.
const (
	Evolve  Policy = "evolve"  // the target changes as well
	Discard Policy = "discard" // the target keeps its columns
	Freeze  Policy = "freeze"  // the job fails
	Pause   Policy = "pause"   // the job waits until it is restored with another policy
)

// PolicyOf returns the policy that the options choose. evolves is what an option of the connector says.
func PolicyOf(opts *option.Values, evolves bool) Policy {
	switch {
	case opts.Given("schema-changes.policy"):
		return Policy(opts.String("schema-changes.policy"))
	case evolves || opts.Bool("schema-changes.enabled"):
		return Evolve
	}
	return Discard
}

// described describes the change for messages.
func (t *endReason) described() string {
	if t.Statement != "" {
		return t.Statement
	}
	return schemadiff.Describe(t.Changes)
}

// projection gives rows the columns that the target has, by name.
type projection struct {
	to      *record.Schema
	columns []int // for each column of to, its index in the log, or -1
}

// project returns the projection between two definitions, or nil if their rows are the same.
func project(from, to *record.Schema) (*projection, error) {
	if from.SameRow(to) {
		return nil, nil
	}
	p := &projection{to: to}
	for _, c := range to.Columns {
		i := from.Index(c.Name)
		if i >= 0 && !from.Columns[i].Type.Equal(c.Type) {
			return nil, fmt.Errorf("column %s of table %s has the type %s in the log, and the target keeps %s: restore the job with schema-changes.policy = evolve, or change the column back",
				c.Name, from.Table(), from.Columns[i].Type, c.Type)
		}
		p.columns = append(p.columns, i)
	}
	return p, nil
}

// missing returns the columns of the target that the log does not have.
func (p *projection) missing() (names []string) {
	for i, c := range p.columns {
		if c < 0 {
			names = append(names, p.to.Columns[i].Name)
		}
	}
	return names
}

// apply returns data with the columns of p. It takes ownership of data.
func (p *projection) apply(data arrow.RecordBatch) arrow.RecordBatch {
	defer data.Release()
	columns := make([]arrow.Array, len(p.columns))
	for i, c := range p.columns {
		if c >= 0 {
			columns[i] = data.Column(c)
			continue
		}
		columns[i] = array.MakeArrayOfNull(memory.DefaultAllocator, p.to.Arrow().Field(i).Type, int(data.NumRows()))
		defer columns[i].Release()
	}
	return array.NewRecordBatch(p.to.Arrow(), columns, data.NumRows())
}

// batch returns b with the columns of p. It takes ownership of b.
func (p *projection) batch(b *record.Batch) *record.Batch {
	defer b.Release()
	b.Data.Retain()
	return b.With(p.to, p.apply(b.Data))
}

// withTable returns a copy of schemas in which s replaces the definition of its table.
func withTable(schemas []*record.Schema, s *record.Schema) []*record.Schema {
	out := slices.Clone(schemas)
	if i := indexOf(out, s.Table()); i >= 0 {
		out[i] = s
	}
	return out
}
