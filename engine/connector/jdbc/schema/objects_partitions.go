package schema

import (
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
)

// preparePartitions notes how new tables are partitioned, and adds the source's new partitions to the tables that a copy has
// partitioned.
func (c *objectCopy) preparePartitions(ctx context.Context) error {
	var entries []Creation
	for _, o := range c.objects {
		if o.Partitioning == nil {
			continue
		}
		if o.existing != nil && o.existing.Partitioning != nil && c.recorded(lastingObject, o) {
			if err := c.addPartitions(ctx, o); err != nil {
				return err
			}
		}
		if c.creates && o.Omit == "" { // even an existing table may be created again
			c.defined.partitionings.Store(o.Table, *o.Partitioning)
			entries = append(entries, c.creation(lastingObject, &o.DatabaseObject))
		}
	}
	return RecordCreated(ctx, c.conn, c.d, entries...)
}

func (c *objectCopy) addPartitions(ctx context.Context, o *plannedObject) error {
	table := c.d.Table(c.defined.targets[o.Table].Path)
	for _, p := range missingPartitions(o) {
		statement := c.d.Abilities().ObjectRelational.CreatePartition(table, p)
		if _, err := c.refusal(ctx, []string{statement}, nil); err != nil { // completePartitions adds or reports it
			return err
		}
	}
	return nil
}

// missingPartitions returns those of the source that a partitioned table of the target lacks.
func missingPartitions(o *plannedObject) []dialect.Partition {
	has := map[dialect.Partition]bool{}
	for _, p := range o.existing.Partitioning.Partitions {
		has[p] = true
	}
	return slices.DeleteFunc(slices.Clone(o.Partitioning.Partitions), func(p dialect.Partition) bool { return has[p] })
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

// completePartitions gives the tables that the copy has created the partitions that the source has by now.
func (c *objectCopy) completePartitions(ctx context.Context) error {
	for _, o := range c.objects {
		if o.Partitioning == nil {
			continue
		}
		if o.existing == nil || o.existing.Partitioning == nil {
			if o.Omit == "" {
				o.Omit = "the table was created without it"
				o.Remedy = "drop the table, and copy it again with --all-objects"
			}
			continue
		}
		ours := c.recorded(lastingObject, o)
		if !ours && !c.creates {
			continue
		}
		if err := c.repartition(ctx, o, ours && c.tables[o.Table].created); err != nil {
			return err
		}
		c.defined.partitioned[c.defined.targets[o.Table].Input.Table()] = true
	}
	omitDependents(c.objects)
	return nil
}

// withoutKeysOfPartitions returns the definition of a table without the foreign keys that its partitions get as objects.
func (d *Definitions) withoutKeysOfPartitions(t *Table, defined dialect.TableDefinition) dialect.TableDefinition {
	if d.partitioned[t.Input.Table()] {
		ofPartition := func(k dialect.ForeignKey) bool { return k.OfPartition }
		defined.ForeignKeys = slices.DeleteFunc(slices.Clone(defined.ForeignKeys), ofPartition)
	}
	return defined
}

// repartition reports the partitions that a table lacks. If it may alter the table, it first tries to add them.
func (c *objectCopy) repartition(ctx context.Context, o *plannedObject, alters bool) error {
	path := c.defined.targets[o.Table].Path
	lacking := omitted("the partitions that the table has in the source")
	lacking.Remedy = "add and drop the partitions in the target"
	if !alters {
		if missing := missingPartitions(o); len(missing) > 0 {
			lacking.Example = missing[0].Name
			c.reportFor(o, lacking)
		}
		return nil
	}
	info, err := c.d.Describe(ctx, c.conn, path)
	if err != nil || info == nil {
		return err
	}
	stored := slices.DeleteFunc(info.Schema.Names(), func(name string) bool { return slices.Contains(info.Generated, name) })
	d := c.d.Abilities().ObjectRelational
	statements := d.Repartition(c.d.Table(path), dialect.QuoteAll(c.d, stored), *o.existing.Partitioning, *o.Partitioning)
	if statements == nil {
		return nil
	}
	if lacking.Example, err = c.refusal(ctx, statements, nil); lacking.Example != "" {
		c.reportFor(o, lacking)
	}
	return err
}
