package cdc

import (
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// Policy is what happens when the columns of a table change.
type Policy string

// The policies.
const (
	Evolve  Policy = "evolve"  // the target changes as well
	Discard Policy = "discard" // the target keeps its columns
	Freeze  Policy = "freeze"  // the job fails
	Pause   Policy = "pause"   // the job waits until it is restored with another policy
)

// ChoosePolicy sets Changes and Approval from Options and the job. evolves is the key of an option of the connector that asks for
// Evolve, or "".
func (c *Config) ChoosePolicy(job plugin.Job, evolves string) error {
	opts := c.Options
	c.Approval = job.SchemaChanges
	for _, key := range []string{"schema-changes.policy", "schema-changes.enabled", evolves} {
		if c.Approval != "" && opts.Given(key) {
			return opts.Problem(key, "remove one of them", "%s conflicts with schema-changes = %s in env", key, c.Approval)
		}
	}
	switch {
	case opts.Given("schema-changes.policy"):
		c.Changes = Policy(opts.String("schema-changes.policy"))
	case c.Approval != "" || evolves != "" || opts.Bool("schema-changes.enabled"):
		c.Changes = Evolve
	default:
		c.Changes = Discard
	}
	return nil
}

// described describes the change for messages.
func (t *endReason) described() string {
	if t.Statement != "" {
		return t.Statement
	}
	return schemadiff.Describe(t.Changes)
}

// project returns the projection between two definitions by name, or nil if their rows are the same.
func project(from, to *record.Schema) (*schemadrift.Projection, error) {
	p := schemadrift.ByName(from, to)
	if p == nil {
		return nil, nil
	}
	for k, i := range p.Columns {
		if c := to.Columns[k]; i >= 0 && !from.Columns[i].Type.Equal(c.Type) {
			return nil, advice.AboutSetup(fmt.Errorf("column %s of table %s has the type %s in the log, and the target keeps %s: "+
				"restore the job with schema-changes.policy = evolve, or change the column back",
				c.Name, from.Table(), from.Columns[i].Type, c.Type))
		}
	}
	return p, nil
}

// withTable returns a copy of schemas in which s replaces the definition of its table.
func withTable(schemas []*record.Schema, s *record.Schema) []*record.Schema {
	out := slices.Clone(schemas)
	if i := indexOf(out, s.Table()); i >= 0 {
		out[i] = s
	}
	return out
}
