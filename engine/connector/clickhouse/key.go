package clickhouse

import (
	"context"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/keys"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// chooseKey completes KeyNames, which has the columns of the option primary_key, and sets Upsert.
func (s *server) chooseKey(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values, c *warehouse.Config) error {
	const upsertOption = "support_upsert"
	inheritsKey := c.KeyNames == nil && table.PrimaryKey != nil
	capturesByKey := job.Captured && c.KeyNames != nil
	mayChange := capturesByKey || (inheritsKey && (job.Captured || job.Streaming))
	c.Upsert = bulk.Upserts(job, table.Table(), opts, upsertOption, mayChange)
	if inheritsKey && (c.Upsert || (mayChange && !job.History)) {
		c.KeyNames = table.PrimaryKey.Columns
	}
	key, err := keys.Choose(ctx, job, table, keys.Sink{
		Own:           c.KeyNames,
		Asks:          c.Upsert,
		Appends:       opts.Given(upsertOption) && !c.Upsert,
		Enforces:      true,
		TargetOptions: []string{"database", "table"},
		Setting:       upsertOption + ` = true and primary_key = "%s"`,
		Inspect: func(ctx context.Context, key []string) (keys.Target, error) {
			return s.inspectKey(ctx, c.Path, opts, key)
		},
	})
	if c.KeyNames == nil && key != nil {
		c.KeyNames, c.Upsert = key, true
	}
	return err
}

// inspectKey is keys.Sink.Inspect. A table has a key if its engine replaces rows by these columns.
func (s *server) inspectKey(ctx context.Context, path record.TablePath, opts *option.Values, key []string) (keys.Target, error) {
	modes := savemode.Read(opts)
	stored, err := s.Describe(ctx, path)
	created := modes.Recreates() || (stored == nil && modes.Creates())
	switch {
	case err != nil:
		return keys.Unkeyed, err
	case created && opts.Given(warehouse.TemplateKey): // the next run might not find the key in what it creates
		return keys.Unkeyed, nil
	case created:
		return keys.Created, nil
	case stored != nil && storageOf(stored).replaces() && warehouse.SameSet(stored.Key, key):
		return keys.Keyed, nil
	}
	return keys.Unkeyed, nil
}
