package streamload

import (
	"context"
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/keys"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// namedKey returns the columns that the job names as the key. ${primary_key} asks for the key of the rows instead.
func namedKey(job plugin.Job, opts *option.Values) []string {
	named := opts.List("primary_keys")
	if job.Key.Placeholder && slices.Equal(named, job.Key.Columns) {
		return nil
	}
	return named
}

// chooseKey returns the key of a table that is created. stored is the model of the table that the job keeps, or nil.
func chooseKey(ctx context.Context, job plugin.Job, input *record.Schema, opts *option.Values, stored *model) ([]string, error) {
	modes := savemode.Read(opts)
	own := namedKey(job, opts)
	found := keys.Unkeyed
	switch {
	case stored != nil && stored.replaces():
		own = stored.key
	case stored == nil && len(own) == 0:
		own = schemadiff.Key(input)
	}
	if stored == nil && modes.Creates() {
		found = keys.Created
	}
	targetOptions := []string{"database", "table"}
	if opts.Raw().Lookup("table.identifier") != nil {
		targetOptions = []string{"table.identifier"}
	}
	return keys.Choose(ctx, job, input, keys.Sink{
		Own:           own,
		Asks:          modes.DataStep() == savemode.RequireKey,
		Appends:       stored != nil && stored.name == "AGGREGATE",
		TakesPrimary:  true,
		TargetOptions: targetOptions,
		Setting:       "primary_keys = [%s]",
		Inspect:       func(context.Context, []string) (keys.Target, error) { return found, nil },
	})
}
