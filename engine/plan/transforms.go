package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TransformNode is a transform. Transforms[i] is vertex i+1 of its pipeline.
type TransformNode struct {
	Action  string
	Factory *plugin.TransformFactory
	Options *option.Values // of the block; Tables has those that apply to a table
	Job     plugin.Job     // what Factory.New is given
	Inputs  []int          // vertices it reads
	Tables  []TransformTable

	positions map[string]int // in Tables, by input table, if there are several
}

// TransformTable is the part of a TransformNode that transforms one table.
type TransformTable struct {
	Input   *record.Schema
	Options *option.Values   // nil if the table passes unchanged
	Outputs []*record.Schema // none if the transform drops the table
	// DeletesByKey indicates that the transform is a filter of a mirror whose deletes lack the columns that it tests.
	// It is a plugin.ColumnCopier then.
	DeletesByKey bool

	filters bool    // the transform drops rows because of their values
	history bool    // the transform has RecordsChanges
	copies  []int   // see copiedColumns
	demand  *demand // see ownDemand
	masks   []plugin.Mask
	opaque  []string // see opaqueColumns
}

// Output returns the schemas of the tables that leave the transform.
func (t *TransformNode) Output() []*record.Schema {
	var out []*record.Schema
	positions := make(map[string]int, len(t.Tables))
	for _, table := range t.Tables {
		for _, s := range table.Outputs {
			if i, merged := positions[s.Table()]; merged {
				out[i] = withCommonMeanings(out[i], s)
			} else {
				positions[s.Table()] = len(out)
				out = append(out, s)
			}
		}
	}
	return out
}

// Find returns the index in Tables for the batches of a table, or -1.
func (t *TransformNode) Find(table string) int {
	if len(t.Tables) == 1 { // also for inputs that are joined under the name of the first
		return 0
	}
	if i, found := t.positions[table]; found {
		return i
	}
	return -1
}

// within returns the transform as part of a pipeline, with the tables that reach it there.
func (t *TransformNode) within(p *Pipeline, inputs []int) *TransformNode {
	out := *t
	out.Inputs = inputs
	out.Job.Parallelism = p.Parallelism
	if len(t.Tables) == 1 {
		return &out
	}
	reaching := positionsOf(p.inputTables(inputs))
	out.Tables = nil
	out.positions = make(map[string]int, len(reaching))
	for _, table := range t.Tables {
		if _, reaches := reaching[table.Input.Table()]; reaches {
			out.positions[table.Input.Table()] = len(out.Tables)
			out.Tables = append(out.Tables, table)
		}
	}
	return &out
}

// positionsOf returns the positions of tables by their names, which must differ.
func positionsOf(tables []*record.Schema) map[string]int {
	positions := make(map[string]int, len(tables))
	for i, t := range tables {
		positions[t.Table()] = i
	}
	return positions
}

// inputVertices returns the vertex numbers of the parents that belong to a pipeline.
func inputVertices(parents []*node, vertex map[*node]int) []int {
	var in []int
	for _, p := range parents {
		if v, ok := vertex[p]; ok {
			in = append(in, v)
		}
	}
	return in
}

// inputs returns the tables that a transform reads, or nothing after reporting why there are none. Inputs with one
// table each are joined under the name of the first.
func (b *builder) inputs(n *node) []*record.Schema {
	join := !slices.ContainsFunc(n.parents, func(p *node) bool { return len(b.tables[p]) > 1 })
	var out []*record.Schema
	positions := map[string]int{}
	for _, p := range n.parents {
		if len(b.tables[p]) == 0 {
			return nil // reported at the parent
		}
		for _, t := range b.tables[p] {
			name := t.Table()
			if join {
				name = ""
			}
			switch i, known := positions[name]; {
			case !known:
				positions[name] = len(out)
				out = append(out, t)
			case !out[i].SameRow(t):
				b.problems.Add(conf.Diagnostic{Code: "CFG-062", Pos: n.at, Label: "its inputs differ"}.
					Saying("%s: Transform/Sink don't support processing data with two different structures.", n.title()))
				return nil
			default:
				b.reportLostZones(out[i], t)
				out[i] = withCommonMeanings(out[i], t)
			}
		}
	}
	return out
}

// planTransforms plans each transform for all tables that reach it. order is topological, and so is the result, which also has the
// nodes for further rules.
func (b *builder) planTransforms(order []*node) (all []*node) {
	for _, n := range order {
		all = append(all, n)
		from := len(*b.problems)
		choice := b.planTransform(n)
		b.blame(n, from) // a problem within a query has a position of its own
		for choice != nil && len(choice.further) > 0 {
			n, choice = b.planFurtherRules(n, choice)
			all = append(all, n)
		}
	}
	return all
}

// planTransform plans a block with the first rule for each table. It returns nil after an error.
func (b *builder) planTransform(n *node) *tableChoice {
	f, _ := plugin.FindTransform(n.name)
	o, ok := b.parse(f.Spec, n.block)
	in := b.inputs(n)
	if !ok || len(in) == 0 {
		return nil
	}
	o.DropOnceIgnored(func(a option.Addition) bool { return b.keepsIgnoring(n, a) })
	tn := &TransformNode{Action: fmt.Sprintf("Transform[%d]-%s", n.index, n.name), Factory: f, Options: o, Job: b.job(b.parallelism(n))}
	tn.Job.Source = b.sourceOf(n)
	tn.Job.Sentinels = b.getsSentinels(n)
	for _, s := range in {
		tn.Job.Tables = append(tn.Job.Tables, s.Table())
	}
	for _, p := range n.parents {
		if p.output != "" {
			tn.Job.Inputs = append(tn.Job.Inputs, p.output)
		}
	}
	choice, err := chooseTables(o, in, b.originOf(n), isMask(n), b.common.KeepsTypes)
	if err != nil {
		b.problems.AddErr(n.at, err)
		return nil
	}
	if f.CheckInputs != nil {
		b.problems.AddErr(n.at, f.CheckInputs(b.ctx, tn.Job, in, o))
	}
	if !b.transformTables(n, tn, in, choice) {
		return nil
	}
	return choice
}

// keepsIgnoring reports whether the job began with a release that ignored an option, and warns if so.
func (b *builder) keepsIgnoring(n *node, a option.Addition) bool {
	keeps, err := b.common.KeepsTableNames(b.ctx)
	if err != nil {
		b.reportFailure(n, err)
		return false
	}
	if keeps {
		b.problems.Add(conf.Diagnostic{Pos: a.Pos, Warning: true, Origin: report.Unfollowed, Cause: ErrOldTarget,
			Help: "remove the option or, to apply it, start the job under a new job.name"}.
			Saying("the job keeps its result from before release 0.5.0, for which option %q of %s is ignored", a.Key, a.Owner))
	}
	return keeps
}

// transformTables completes tn, and makes it the plan of n. It returns false after an error.
func (b *builder) transformTables(n *node, tn *TransformNode, in []*record.Schema, choice *tableChoice) bool {
	for i, s := range in {
		t, err := b.transformTable(tn, s, choice.options[i])
		if err != nil {
			b.problems.AddErr(n.at, forTable(s, len(in), withPluginName(n, err)))
			return false
		}
		tn.Tables = append(tn.Tables, t)
	}
	if len(choice.further) == 0 {
		*b.problems = append(*b.problems, tn.Options.Unused()...)
	}
	*b.problems = append(*b.problems, choice.warnings...)
	if !b.mergeable(n, tn) {
		return false
	}
	b.transform[n], b.tables[n] = tn, tn.Output()
	b.reportMergedZones(tn)
	return true
}

// forTable adds to a problem which of several tables it is about.
func forTable(s *record.Schema, tables int, err error) error {
	var p conf.Diagnostic
	if tables == 1 || !errors.As(err, &p) || p.Help != "" {
		return err
	}
	p = p.Advise("this applies to table %s; table_match_regex and table_transform choose the options for each table",
		advice.Table(s.Table()))
	return p
}

// transformTable opens a transform for one table to learn what it returns.
func (b *builder) transformTable(tn *TransformNode, in *record.Schema, o *option.Values) (TransformTable, error) {
	out := TransformTable{Input: in, Options: o, Outputs: []*record.Schema{in}}
	if o == nil {
		return out, nil
	}
	opened, err := tn.Factory.New(b.ctx, tn.Job, in, o)
	if err != nil {
		return out, err
	}
	t := plugin.ResolveTransform(opened)
	out.Outputs = t.Schemas()
	out.history = tn.Factory.RecordsChanges
	out.copies = copiedColumns(t)
	out.demand = ownDemand(tn.Factory, t)
	if f := t.RowFilter; f != nil {
		out.filters = f.FilterColumns() != nil
	}
	out.masks = masksOf(t)
	out.opaque = out.opaqueColumns(tn.Factory, t)
	for _, s := range out.Outputs {
		s.Freeze()
	}
	return out, opened.Close()
}

// mergeable checks that some table leaves the transform, and that tables with the same name have the same columns.
func (b *builder) mergeable(n *node, tn *TransformNode) bool {
	all := tn.Output()
	if len(all) == 0 {
		b.problems.Add(conf.Diagnostic{Code: "CFG-065", Pos: n.at, Label: "nothing is left to write"}.
			Saying("%s drops every table of its input", n.title()).
			Advise("the tables are %s", strings.Join(tablesOf(tn), ", ")))
		return false
	}
	positions := positionsOf(all)
	for _, t := range tn.Tables {
		for _, s := range t.Outputs {
			if o := all[positions[s.Table()]]; !s.SameRow(o) {
				b.problems.Add(conf.Diagnostic{Code: "CFG-062", Pos: n.at,
					Label: difference(o, s), Help: "give the tables the same columns first, or different names"}.
					Saying("%s: several tables become %s, and their columns differ", n.title(), advice.Table(s.Table())))
				return false
			}
		}
	}
	return true
}

func tablesOf(tn *TransformNode) []string {
	out := make([]string, len(tn.Tables))
	for i, t := range tn.Tables {
		out[i] = t.Input.Table()
	}
	return out
}

// difference names the first column in which two tables differ.
func difference(a, b *record.Schema) string {
	for i, c := range a.Columns {
		switch {
		case i >= len(b.Columns):
			return fmt.Sprintf("one has the column %s, another does not", c.Name)
		case c.Name != b.Columns[i].Name:
			return fmt.Sprintf("column %d is %s in one and %s in another", i+1, c.Name, b.Columns[i].Name)
		case !c.Type.Equal(b.Columns[i].Type):
			return fmt.Sprintf("%s is %s in one and %s in another", c.Name, c.Type, b.Columns[i].Type)
		}
	}
	return fmt.Sprintf("one has the column %s, another does not", b.Columns[len(a.Columns)].Name)
}
