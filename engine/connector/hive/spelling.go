package hive

import (
	"context"
	"slices"

	"seikan/engine/connector/hive/ddl"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// canonical spells partition values as the sink does. The metastore stores them as text, so an int key can have both 01 and 1.
func (t *table) canonical(spec partitionSpec) partitionSpec {
	spec.values = slices.Clone(spec.values)
	for _, key := range t.PartitionKeys {
		i := indexOf(spec.keys, key.Name)
		if c, err := ddl.ParseColumn(key); i >= 0 && err == nil && c.Type.Kind != record.String {
			if o, err := constantOf(c, spec.values[i]); err == nil {
				spec.values[i] = string(valuePrinter(c.Type)(nil, o.constant, 0))
			}
		}
	}
	return spec
}

func (t *table) canonicalName(name string) string {
	if spec, err := parseSpec(name); err == nil {
		return t.canonical(spec).String()
	}
	return name
}

// selector returns a function that reports whether a partition has the values of any of the specs, in any spelling.
func (t *table) selector(specs ...partitionSpec) func(name string) bool {
	specs = slices.Clone(specs)
	for i := range specs {
		specs[i] = t.canonical(specs[i])
	}
	return func(name string) bool {
		name = t.canonicalName(name)
		return slices.ContainsFunc(specs, func(s partitionSpec) bool { return s.matches(name) })
	}
}

// checkReplaceable fails if old rows of the named partitions would remain under another spelling.
func (t *target) checkReplaceable(ctx context.Context, names []string) error {
	if t.aliases == nil {
		stored, err := t.partitionNames(ctx)
		if err != nil {
			return err
		}
		t.aliases = map[string]string{}
		for _, name := range stored {
			if canonical := t.canonicalName(name); canonical != name {
				t.aliases[canonical] = name
			}
		}
	}
	for _, name := range names {
		if alias := t.aliases[name]; alias != "" {
			return t.problem(advice.Errorf(
				"overwriting partition %s would keep the rows of %s, which has the same values; drop that partition first",
				advice.Value(name), advice.Value(alias)))
		}
	}
	return nil
}
