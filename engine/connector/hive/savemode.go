package hive

import (
	"cmp"
	"context"
	"errors"
	"log/slog"

	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// define returns the table that the sink would create, with the location that the metastore is expected to choose.
func (s *sink) define(ctx context.Context) (*table, error) {
	definition, err := ddl.Define(s.request)
	if err != nil {
		key := tableKey
		if s.request.Template != "" {
			key = templateKey
		}
		return nil, s.opts.Problem(key, "", "%v", err)
	}
	t, err := s.cluster.newTable(definition)
	if err == nil {
		err = t.checkUnbucketed()
	}
	if err != nil || t.location.Scheme != "" {
		return t, err
	}
	database, err := s.cluster.Database(ctx, s.path.Database)
	if errors.Is(err, metastore.ErrNotFound) {
		database, err = s.cluster.Database(ctx, "default")
		database.Location += "/" + s.path.Database + ".db"
	}
	t.location = hadoop.ParseLocation(database.Location).Join(s.path.Table)
	if t.Storage.Location != "" {
		t.location.Path = hadoop.ParseLocation(t.Storage.Location).Path
	}
	return t, err
}

// PrepareTable creates and checks the table. The step DeleteRows is left to the first commit, so that a failed job
// deletes nothing.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	if s.conflicts {
		return retry.Permanent(advice.Errorf("table %s: one sink of the job could delete the rows of another; give them the same save modes",
			advice.Plain(s.path)))
	}
	var plan savemode.Plan
	err := task.Outage().Do(ctx, func() (err error) {
		plan, err = s.applySchemaStep(ctx, task)
		return err
	})
	if err != nil || (task.DryRun && plan.Creates()) {
		return err
	}
	t, err := s.open(ctx, task)
	if err != nil {
		return err
	}
	if plan.Data == savemode.RequireEmpty {
		if err := t.checkEmpty(ctx, t.static); err != nil {
			return err
		}
	}
	if t.isStatic() && !s.replaceAll {
		return s.checkPartitions(ctx, t, []string{t.static.String()})
	}
	return nil
}

func (s *sink) checkPartitions(ctx context.Context, t *target, names []string) error {
	if err := t.eachPartition(ctx, names, t.checkWritable); err != nil || !s.replaceWritten {
		return err
	}
	return t.checkReplaceable(ctx, names)
}

// applySchemaStep decides on a plan, creates the table if the plan says so, and returns the plan. A table that stays
// missing is an error.
func (s *sink) applySchemaStep(ctx context.Context, task plugin.Task) (savemode.Plan, error) {
	old, err := s.cluster.describeTarget(ctx, s.path)
	if err != nil && !errors.Is(err, metastore.ErrNotFound) {
		return savemode.Plan{}, err
	}
	// The location of a new table may have files. With RECREATE_SCHEMA, the first commit replaces them.
	plan := savemode.Decide(s.modes, savemode.Facts{Exists: err == nil, NewMayHaveRows: !s.modes.Recreates()})
	if !plan.Creates() {
		return plan, err
	}
	if task.DryRun {
		_, err := s.define(ctx)
		return plan, err
	}
	return plan, s.create(ctx, old)
}

// create creates the table, after dropping old unless that is nil.
func (s *sink) create(ctx context.Context, old *table) error {
	c := s.cluster
	t, err := s.define(ctx)
	if err != nil {
		return err
	}
	if old != nil {
		err = c.DropTable(ctx, old.Database, old.Name, true)
	} else if _, err = c.Database(ctx, t.Database); errors.Is(err, metastore.ErrNotFound) {
		err = c.CreateDatabase(ctx, metastore.Database{Name: t.Database})
	}
	if err == nil || errors.Is(err, metastore.ErrExists) {
		err = c.CreateTable(ctx, t.Table)
	}
	switch {
	case errors.Is(err, metastore.ErrExists):
		return nil
	case errors.Is(err, metastore.ErrInvalid):
		return t.problem(err)
	}
	return err
}

func (t *table) checkEmpty(ctx context.Context, within partitionSpec) error {
	names, err := t.partitionNames(ctx, within)
	return cmp.Or(err, t.eachPartition(ctx, names, func(p partition) error {
		files, err := t.files(ctx, plugin.Task{Log: slog.New(slog.DiscardHandler)}, p)
		if err != nil {
			return err
		}
		for range files {
			return t.problem(advice.Errorf("%s has data, and data_save_mode is %s; to replace it, %s",
				advice.Place(p.location), advice.Plain(savemode.ErrorIfData),
				advice.Do(advice.Replace, "use %s or copy --replace", advice.Plain(savemode.DropData))))
		}
		return nil
	}))
}

func (s *sink) Replaces(ctx context.Context) (replaced []plugin.Dataset) {
	name := "table " + s.path.String()
	switch {
	case !s.replaceAll && !s.replaceWritten:
		return nil
	case s.planned == nil:
		return []plugin.Dataset{{Name: name, Within: []string{s.TargetKey()}}}
	case !s.replaceAll:
		return []plugin.Dataset{s.cluster.dataset(ctx, name, s.planned.location.Join(s.planned.staticPrefix()))}
	case s.stored != nil:
		replaced = append(replaced, s.cluster.dataset(ctx, name, s.stored.location))
	}
	return append(replaced, s.cluster.dataset(ctx, name, s.planned.location))
}

// Impact assumes that a table which cannot be examined has rows.
func (s *sink) Impact(ctx context.Context) (impact plugin.TargetImpact) {
	name := []string{"table " + s.path.String()}
	within := partitionSpec{}
	if s.planned != nil && !s.replaceAll {
		within = s.planned.static
	}
	if s.planned != nil && s.stored == nil {
		impact.Creates = name
	} else if (s.replaceAll || s.replaceWritten) && (s.stored == nil || s.stored.checkEmpty(ctx, within) != nil) {
		impact.Deletes = name
	}
	return impact
}

// Inspect lets a copy read text with the types of the table.
func (s *sink) Inspect(ctx context.Context) (info plugin.TargetInfo, _ error) {
	info.Holds = func(t record.Type) bool { return t.Kind != record.Time && !t.Nanos() }
	t, err := s.cluster.describeTarget(ctx, s.path)
	if errors.Is(err, metastore.ErrNotFound) || s.modes.Recreates() {
		info.New = true
		return info, nil
	} else if err != nil {
		return info, err
	}
	for _, declared := range t.columns() {
		c, err := ddl.ParseColumn(declared)
		if err != nil {
			return info, t.problem(err)
		}
		info.Columns = append(info.Columns, record.Column{Name: c.Name, Type: c.Type})
	}
	info.HasRows = !s.replaceWritten && t.checkEmpty(ctx, s.static) != nil
	return info, nil
}

// DeletesFirst implements plugin.DataReplacer. The files of a table that is kept are replaced by the first commit.
func (s *sink) DeletesFirst(context.Context) plugin.Obstacle {
	if s.modes.Recreates() && s.stored != nil {
		return savemode.RecreateObstacle
	}
	return plugin.Obstacle{}
}

// CheckNeedsTarget implements plugin.DryPreparer.
func (*sink) CheckNeedsTarget() bool { return false }
