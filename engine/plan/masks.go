package plan

import (
	"context"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// masksOf returns the columns that a transform hides.
func masksOf(t plugin.ResolvedTransform) []plugin.Mask {
	if m := t.Masker; m != nil {
		return m.Masks()
	}
	return nil
}

// MaskName is the name of the transform that is a plugin.Masker. FieldEncrypt also defines change.Masks, but keeps the rules of
// SeaTunnel, which lets its choice of tables match nothing.
const MaskName = "Mask"

func isMask(n *node) bool { return n.kind == "transform" && n.name == MaskName }

func (p *Pipeline) hasMasks() bool {
	return slices.ContainsFunc(p.Transforms, func(t *TransformNode) bool { return t.Factory.Spec.Name == MaskName })
}

// identifies reports whether a transform is a mask after which a key of its input still identifies the rows.
func (t TransformTable) identifies(key []string) bool {
	lost := func(m plugin.Mask) bool { return !m.Distinct && slices.Contains(key, m.Column) }
	return len(t.masks) > 0 && !slices.ContainsFunc(t.masks, lost)
}

// cachedKey returns a plugin.Services.HashKey that calls find until it succeeds, and not once for each table and subtask.
func cachedKey(find func(context.Context) ([]byte, error)) func(context.Context) ([]byte, error) {
	if find == nil {
		return nil
	}
	var mu sync.Mutex
	var cached []byte
	return func(ctx context.Context) ([]byte, error) {
		mu.Lock()
		defer mu.Unlock()
		if cached != nil {
			return cached, nil
		}
		key, err := find(ctx)
		if err == nil {
			cached = key
		}
		return key, err
	}
}

// content is what a column has. Columns that are copies of each other share one.
type content struct {
	from    []*content   // what it is computed from, unless it is the result of a mask
	mask    *plugin.Mask // of which it is the result, or nil
	masked  bool         // a mask hides it, or something that is computed from it alone
	nested  bool         // it has fields
	partly  bool         // it is masked only because one of its fields is
	guessed bool         // from may have more than it is computed from
	private bool         // it is masked, or something that is masked is computed from it
}

func (c *content) makePrivate() {
	if c.private {
		return
	}
	c.private = true
	for _, from := range c.from {
		from.makePrivate()
	}
}

// reveals reports whether the content is private, or computed from one that is.
func (c *content) reveals() bool { return c.private || slices.ContainsFunc(c.from, (*content).reveals) }

// namedContent is a column of a table at a vertex. Where several paths lead there, a column has one for each.
type namedContent struct {
	column string
	*content
}

// contents has, by vertex and table, the columns that leave the vertex.
type contents []map[string][]namedContent

// traceMasks follows the columns of a pipeline through its transforms. It returns nil if the pipeline has no masks.
func (b *builder) traceMasks(p *Pipeline) (contents, error) {
	if !p.hasMasks() {
		return nil, nil
	}
	all := contents{{}}
	for _, t := range p.Source.Tables {
		for _, c := range t.Columns {
			nested := c.Type.Kind == record.Row || c.Type.Kind == record.Map
			all[0][t.Table()] = append(all[0][t.Table()], namedContent{c.Name, &content{nested: nested}})
		}
	}
	for _, t := range p.Transforms {
		out := map[string][]namedContent{}
		for _, table := range t.Tables {
			in := joinLeaving(all, t.Inputs, table.Input.Table(), len(t.Tables) == 1)
			if err := b.addContents(out, t, table, in); err != nil {
				return nil, err
			}
		}
		all = append(all, out)
	}
	return all, nil
}

// addContents adds to out the columns of the tables that a transform makes of one with the columns in.
func (b *builder) addContents(out map[string][]namedContent, node *TransformNode, table TransformTable, in []namedContent) error {
	if table.Options == nil {
		out[table.Input.Table()] = append(out[table.Input.Table()], in...)
		return nil
	}
	opened, err := node.Factory.New(b.ctx, node.Job, table.Input, table.Options)
	if err != nil {
		return err
	}
	t := plugin.ResolveTransform(opened)
	byName := map[string][]*content{}
	for _, c := range in {
		byName[c.column] = append(byName[c.column], c.content)
	}
	of := func(columns ...int) (found []*content) {
		for _, i := range columns {
			found = append(found, byName[table.Input.Columns[i].Name]...)
		}
		return found
	}
	for k, s := range table.Outputs {
		for i, name := range s.Names() {
			made := []*content{{}}
			switch mask := slices.IndexFunc(table.masks, func(m plugin.Mask) bool { return m.Column == name }); {
			case mask >= 0:
				made[0].mask = &table.masks[mask]
				hide(of(i), false)
			case table.copies != nil && table.copies[i] >= 0:
				made = of(table.copies[i])
			case k == 0:
				from := derivedFrom(t, table.Input, s, i)
				knows := t.ColumnDeriver != nil
				made[0].from = of(from...)
				made[0].guessed = !knows && len(from) > 1
			default: // a further table of a plugin.Router may have whole rows in one column
				made[0].from = of(everyColumn(table.Input)...)
			}
			for _, c := range made {
				out[s.Table()] = append(out[s.Table()], namedContent{name, c})
			}
		}
	}
	return opened.Close()
}

// hide marks contents as masked. indirect says that the mask is on something that is computed from them.
func hide(all []*content, indirect bool) {
	for _, c := range all {
		whollyMasked := c.masked && !c.partly
		c.partly = indirect && c.nested && !whollyMasked
		c.masked = true
		c.makePrivate()
		if len(c.from) == 1 {
			hide(c.from, true)
		}
	}
}

// leaks is reveals without what is only suspected, for a warning.
func (c *content) leaks() bool {
	passesOn := func(from *content) bool { return !from.partly && from.leaks() }
	return c.masked || (!c.guessed && slices.ContainsFunc(c.from, passesOn))
}

func everyColumn(s *record.Schema) []int {
	all := make([]int, len(s.Columns))
	for i := range all {
		all[i] = i
	}
	return all
}

// Masked implements plugin.Targets.
func (p *Pipeline) Masked(table string) bool { return p.traced().masked[table] }

// MaskedColumns returns the columns of a sink's table that are the results of masks, or are computed from these.
func (p *Pipeline) MaskedColumns(s *SinkNode, table string) (names []string) {
	for _, c := range p.contentsOf(s, table) {
		if c.followsMask() {
			names = append(names, c.column)
		}
	}
	return names
}

func (c *content) followsMask() bool {
	return c.mask != nil || slices.ContainsFunc(c.from, (*content).followsMask)
}

func (p *Pipeline) contentsOf(s *SinkNode, table string) []namedContent {
	if p.contents == nil {
		return nil
	}
	return joinLeaving(p.contents, s.Inputs, table, len(s.Tables) == 1)
}

// checkMaskedSink warns if a sink gets values that a mask hides from another, and refuses a key that a mask makes ambiguous.
func (b *builder) checkMaskedSink(p *Pipeline, s *SinkNode) {
	if p.contents == nil {
		return
	}
	for _, t := range s.Tables {
		var key []int
		if keyed := t.KeyedSink; keyed != nil {
			key = keyed.Key()
		}
		var unmasked []string
		for _, c := range p.contentsOf(s, t.Table) {
			if c.leaks() && !slices.Contains(unmasked, c.column) {
				unmasked = append(unmasked, c.column)
			}
			if c.mask != nil && !c.mask.Distinct && slices.Contains(key, t.Schema.Index(c.column)) {
				const ambiguous = "the key of %s has column %s, whose mask gives different rows the same value"
				b.problems.Add(conf.Diagnostic{Code: "CFG-040", Pos: t.Options.Pos(), Help: "mask the column with hash"}.
					Saying(ambiguous, advice.Vertex(s.Action), c.column))
			}
		}
		if len(unmasked) > 0 {
			b.problems.Add(conf.Diagnostic{Pos: t.Options.Pos(), Warning: true,
				Help: "to hide them, let the sink read the output of Mask, and mask each copy of a column"}.
				Saying("%s gets unmasked values in %s of table %s", advice.Vertex(s.Action), strings.Join(unmasked, ", "), t.Table))
		}
	}
}
