package migrate

import (
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
)

// preparePartitions notes how new tables are partitioned, and adds the source's new partitions to the tables that a copy has
// partitioned.
func (c *objectCopy) preparePartitions(ctx context.Context) error {
	var entries []schema.Creation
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
			c.defined.Partition(o.Table, *o.Partitioning)
			entries = append(entries, c.creation(lastingObject, &o.DatabaseObject))
		}
	}
	return schema.RecordCreated(ctx, c.conn, c.d, entries...)
}

func (c *objectCopy) addPartitions(ctx context.Context, o *plannedObject) error {
	table := c.d.Table(c.defined.Targets()[o.Table].Path)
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
		c.defined.LeaveKeysToPartitions(o.Table)
	}
	omitDependents(c.objects)
	return nil
}

// repartition reports the partitions that a table lacks. If it may alter the table, it first tries to add them.
func (c *objectCopy) repartition(ctx context.Context, o *plannedObject, alters bool) error {
	path := c.defined.Targets()[o.Table].Path
	lacking := schema.Omitted("the partitions that the table has in the source")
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
