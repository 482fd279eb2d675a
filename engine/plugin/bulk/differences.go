package bulk

import (
	"cmp"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

var (
	changesAppended = report.Difference{
		Code:   report.ChangesAppended,
		Cause:  "the target is append-only, so updates and deletes are sent like inserts",
		Remedy: "add the transform RowKindExtractor, whose column tells them apart",
	}
	keysMayCollide = report.Difference{
		Code:   report.KeysMayMerge,
		Cause:  "a part of a key contains the separator, so different rows may get the same key and overwrite each other",
		Remedy: "copy to an empty target with another separator: key_delimiter in Elasticsearch, a key such as t:{a}|{b} in Redis",
	}
)

// tally counts the differences of single changes, because plugin.Task.Report is too slow for each row.
type tally map[tallied]int64

type tallied struct {
	difference *report.Difference
	table      string
	sink       int
}

// add counts the differences of c.
func (t tally) add(c *Change) {
	if c.Differs != nil {
		t[tallied{c.Differs, c.batch.Schema.Table(), c.table}]++
		c.Differs = nil
	}
	for _, d := range c.Also {
		t[tallied{d, c.batch.Schema.Table(), c.table}]++
	}
	c.Also = nil
}

// flush reports the counts and resets them.
func (t tally) flush(task plugin.Task, tables []*Sink) {
	for key, count := range t {
		d := *key.difference
		d.Table, d.Count = key.table, count
		d.Example = cmp.Or(d.Example, tables[key.sink].Name)
		task.Report(d)
	}
	clear(t)
}
