package plan

import (
	"bytes"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sinkKey returns plugin.Job.Key for a table of a sink block.
func (p *Pipeline) sinkKey(n *node, inputs []int, table string, onlyTable bool) plugin.Key {
	key := p.keys.reaching(inputs, table, onlyTable)
	if n.unites() {
		key.Origin = plugin.MergedKey
	}
	key.Placeholder = bytes.Contains(conf.JSON(n.block), []byte("${primary_key}"))
	return key
}

// unites reports whether a node or one before it has several inputs, which may belong to other pipelines.
func (n *node) unites() bool {
	return len(n.parents) > 1 || (len(n.parents) == 1 && n.parents[0].unites())
}

// blockTargets tells which tables of a sink block name the same target.
type blockTargets struct {
	tables []*record.Schema
	blocks []*conf.Node              // for each table, with the placeholders replaced
	counts map[string]map[string]int // by list of options and by their values, the number of tables
}

// shares returns plugin.Job.SharesTarget for a table.
func (t *blockTargets) shares(table int) func(options ...string) bool {
	return func(options ...string) bool {
		list := strings.Join(options, " ")
		if t.counts[list] == nil {
			t.counts[list] = map[string]int{}
			for i := range t.tables {
				t.counts[list][t.name(i, options)]++
			}
		}
		return t.counts[list][t.name(table, options)] > 1
	}
}

func (t *blockTargets) name(table int, options []string) string {
	values := make([]string, len(options))
	for i, key := range options {
		if f := t.blocks[table].Lookup(key); f != nil {
			values[i] = f.Value.Text
		}
	}
	if last := len(values) - 1; values[last] == "" {
		values[last] = t.tables[table].Path.Table
	}
	return strings.ToLower(strings.Join(values, "\x00"))
}

// noteKeyOrigins sets SinkTable.KeyOrigin, once all sinks of the job exist.
func noteKeyOrigins(plan *Plan) {
	var tables []*SinkTable
	writers := map[[2]string]int{} // by system and target
	for _, p := range plan.Pipelines {
		for _, s := range p.Sinks {
			for i := range s.Tables {
				tables = append(tables, &s.Tables[i])
				writers[s.Tables[i].target()]++
			}
		}
	}
	for _, t := range tables {
		used := t.keyColumns()
		switch target := t.target(); {
		case len(used) == 0:
			t.KeyOrigin = plugin.NoKey
		case target[1] != "" && writers[target] > 1:
			t.KeyOrigin = plugin.MergedKey
		case t.key.Columns != nil && containsAll(used, t.key.Columns):
			t.KeyOrigin = t.key.Origin
		default:
			t.KeyOrigin = plugin.NamedKey
		}
	}
}

// target returns the system and the name of a table's target, as far as the sink tells them.
func (t SinkTable) target() (names [2]string) {
	if namer := t.TableNamer; namer != nil {
		names[0], names[1] = namer.NameOf(t.Table)
	}
	return names
}

// keyColumns returns the columns by which the sink finds a row.
func (t SinkTable) keyColumns() (names []string) {
	keyed := t.KeyedSink
	if keyed == nil {
		return nil
	}
	for _, column := range keyed.Key() {
		if column >= 0 { // the sink reports a missing column
			names = append(names, t.Schema.Columns[column].Name)
		}
	}
	return names
}
