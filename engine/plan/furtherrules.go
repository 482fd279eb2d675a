package plan

import (
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// With plugin.AllMatch, a block may have several rules for one table. The plan then has a chain of transforms, as if the job file
// had a block for each rule, so that keys, masks and versions need no special case.

// planFurtherRules adds a node that applies the next rule to each table of a planned one. The choice is nil after an error.
func (b *builder) planFurtherRules(n *node, applied *tableChoice) (*node, *tableChoice) {
	next := n.insertBehind(*n, func(*node) bool { return true })
	tn := *b.transform[n]
	choice, err := applied.next(&tn)
	if err != nil {
		b.problems.AddErr(n.at, err)
		return next, nil
	}
	tn.Tables = nil
	tn.Job.Source = b.sourceOf(next)
	if !b.transformTables(next, &tn, b.tables[n], choice) {
		return next, nil
	}
	return next, choice
}

// next returns the choice for the output of the transform that has applied c. A rule follows its table through a rename.
func (c *tableChoice) next(applied *TransformNode) (*tableChoice, error) {
	positions := positionsOf(applied.Output())
	producers := map[string]int{}
	for _, t := range applied.Tables {
		for _, s := range t.Outputs {
			producers[s.Table()]++
		}
	}
	out := &tableChoice{options: make([]*option.Values, len(positions)), further: map[int][]*option.Values{}}
	for i, t := range applied.Tables {
		rules := c.further[i]
		if len(rules) == 0 || len(t.Outputs) == 0 {
			continue
		}
		name := t.Outputs[0].Table()
		if producers[name] > 1 {
			return nil, rules[0].Problem(plugin.TablePath, "move this entry into a transform of its own",
				"an earlier entry has merged the table with others into %s", name)
		}
		out.options[positions[name]] = rules[0]
		if len(rules) > 1 {
			out.further[positions[name]] = rules[1:]
		}
	}
	return out, nil
}
