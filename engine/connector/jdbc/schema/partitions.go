package schema

import (
	"slices"

	"seikan/engine/connector/jdbc/dialect"
)

// Partition makes CreateIncomplete partition the table at a position of Targets. It is safe for concurrent use.
func (d *Definitions) Partition(table int, p dialect.Partitioning) { d.partitionings.Store(table, p) }

// LeaveKeysToPartitions says that the partitions of the table at a position of Targets get their foreign keys as objects.
func (d *Definitions) LeaveKeysToPartitions(table int) {
	d.partitioned[d.targets[table].Input.Table()] = true
}

// addPartitioning makes the table a partitioned one, if the copy creates the source's. Until the table is complete, it has
// spare partitions for the rows of those that the source may add.
func (g *design) addPartitioning() {
	s := g.table
	at, stored := g.defined.at[s.Input.Table()]
	found, partitioned := g.defined.partitionings.Load(at)
	if !stored || !partitioned {
		return
	}
	partitioning, d := found.(dialect.Partitioning), s.Dialect.Abilities().ObjectRelational
	part := tablePart{about: "partitioning", options: partitioning.Key}
	for _, p := range slices.Concat(partitioning.Partitions, d.SparePartitions(partitioning)) {
		part.then = append(part.then, d.CreatePartition(s.Dialect.Table(s.Path), p))
	}
	g.parts = append(g.parts, part)
}

// withoutKeysOfPartitions returns the definition of a table without the foreign keys that its partitions get as objects.
func (d *Definitions) withoutKeysOfPartitions(t *Table, defined dialect.TableDefinition) dialect.TableDefinition {
	if d.partitioned[t.Input.Table()] {
		ofPartition := func(k dialect.ForeignKey) bool { return k.OfPartition }
		defined.ForeignKeys = slices.DeleteFunc(slices.Clone(defined.ForeignKeys), ofPartition)
	}
	return defined
}
