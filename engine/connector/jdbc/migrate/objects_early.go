package migrate

import (
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
)

// createEarly creates the objects of the phase BeforeTables. They may need types, and types may need them.
func (c *objectCopy) createEarly(ctx context.Context) error {
	for {
		made, err := c.create(ctx, dialect.BeforeTables)
		if err != nil || made == 0 {
			return err
		}
		if err := c.defined.CreateTypes(ctx, c.conn, c.defined.Targets()[0]); err != nil {
			return err
		}
	}
}

// updateEarly replaces the objects that this copy has created before its tables, if the source has done so since.
func (c *objectCopy) updateEarly(ctx context.Context) error {
	if !c.creates {
		return nil
	}
	for _, o := range c.objects {
		if !c.recorded(schema.CreatedEarly, o) || !o.differs() || o.Replace == nil || o.Omit != "" || c.gains(o.RunsAs) {
			continue
		}
		reason, err := c.refusal(ctx, o.Replace, o.Cleanup)
		if err != nil {
			return err
		}
		o.made = reason == ""
	}
	return nil
}

// dropObsolete drops the objects that this copy has created before its tables, and that the source has dropped since.
func (c *objectCopy) dropObsolete(ctx context.Context) error {
	inSource := map[objectID]bool{}
	for _, o := range c.objects {
		inSource[o.source] = true
	}
	for _, o := range slices.Backward(c.target.All) {
		if inSource[idOf(&o)] || o.Drop == nil || !c.created.Has(c.creation(schema.CreatedEarly, &o)) {
			continue
		}
		if _, err := c.refusal(ctx, o.Drop, nil); err != nil { // what still uses it is reported itself
			return err
		}
	}
	return nil
}
