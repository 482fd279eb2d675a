package migrate

import (
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/report"
)

// Differences implements schema.Migration. Definitions have only the names of some objects, so it adds the objects that the target
// lacks, and removes those that the target has or, with pending, that Complete is going to create.
func (m *migration) Differences(ctx context.Context, c *schema.Comparison, pending bool) ([]report.Difference, error) {
	differences, err := c.Differences(ctx, pending)
	if err != nil {
		return nil, err
	}
	unreadable := func(d report.Difference) { differences = append(differences, d) }
	objects, err := m.openObjects(ctx, c.Conn, unreadable, toCompare)
	if objects == nil || err != nil {
		return differences, err
	}
	objects.plan()
	settled := map[[2]string]bool{} // by table and cause
	for _, o := range objects.objects {
		if o.WithTable { // it is compared with its table
			continue
		}
		d := schema.Omitted(o.source.about)
		if o.Table != dialect.Outside {
			d.Table = m.defined.Targets()[o.Table].Input.Table()
		}
		coming := pending && objects.wants(o) && o.Omit == ""
		isNamed := func(other report.Difference) bool {
			return other.Table == d.Table && (other.Cause == schema.Lacks+o.Entry || other.Cause == d.Cause)
		}
		switch {
		case o.present() || coming:
			settled[[2]string{d.Table, schema.Lacks + o.Entry}] = true
			settled[[2]string{d.Table, d.Cause}] = true
		case !o.creatable(), o.Refreshed, slices.ContainsFunc(differences, isNamed):
		case o.Table != dialect.Outside || len(c.Source.Stored) == len(c.Tables):
			differences = append(differences, d)
		}
	}
	return slices.DeleteFunc(differences, func(d report.Difference) bool { return settled[[2]string{d.Table, d.Cause}] }), nil
}
