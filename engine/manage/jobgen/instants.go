package jobgen

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// instantsKey is the option of a source that delivers instants as such with native types, and otherwise as the local
// times of their zone.
const instantsKey = "instants"

func (p Endpoint) hasInstantsOption() bool {
	return plugin.FindSpec("source", p.Scheme.Plugin).Find(instantsKey) != nil
}

// keepLocalTimes sets instantsKey unless this copy and all later ones can give exact instants to the target, which must
// never get both forms. A printed job may run elsewhere, so it does not need the target.
func (c *Copy) keepLocalTimes(ctx context.Context, printed bool) error {
	if !isNative(c.Env) || !c.From.hasInstantsOption() || c.From.sets(instantsKey) {
		return nil
	}
	found, err := Inspect(ctx, c.From, FirstSample, infer.Target{}) // without native types
	if err != nil || found.Source == nil {
		return err
	}
	var columns []string
	nested := false
	for _, column := range found.Source.Tables()[0].Columns {
		if column.Type.Kind == record.Timestamp {
			columns = append(columns, column.Name)
		} else if hasTimestamps(column.Type) {
			nested = true
		}
	}
	exact := false
	switch {
	case nested: // no target records their form
	case columns == nil:
		return nil
	case c.Query != "": // its expressions were written for local times
	case c.To.hasFiles() || c.To.URL != "": // these sinks keep the form of each column, see record.Meaning.LocalZone
		return nil
	default:
		if exact, err = c.To.takesInstants(ctx, cmp.Or(c.To.Table, c.From.Name()), columns); err != nil && !printed {
			return err
		}
	}
	if !exact {
		c.From.Settings = append(slices.Clip(c.From.Settings), conf.Entry(instantsKey, "local"))
	}
	return nil
}

func hasTimestamps(t record.Type) bool {
	inField := func(f record.Field) bool { return hasTimestamps(f.Type) }
	return t.Kind == record.Timestamp || t.Elem != nil && hasTimestamps(*t.Elem) || t.Key != nil && hasTimestamps(*t.Key) ||
		slices.ContainsFunc(t.Fields, inField)
}

// takesInstants asks the plugin.InstantTarget of a table of the place. It returns false for other sinks.
func (p Endpoint) takesInstants(ctx context.Context, table string, columns []string) (bool, error) {
	factory, _ := plugin.FindSink(p.Scheme.Plugin)
	if _, ok := factory.Prototype.(plugin.InstantTarget); !ok {
		return false, nil
	}
	sink, err := p.openSink(ctx, table)
	target, ok := sink.(plugin.InstantTarget)
	if err != nil || !ok {
		return false, err
	}
	return target.TakesInstants(ctx, columns)
}
