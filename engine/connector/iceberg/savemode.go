package iceberg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/plugin/savemode"
)

// replaceProperty, followed by a job's ID, says that the job's next commit first removes all rows. (Invariant 11)
const replaceProperty = "seikan.replace."

func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	if s.Shared() && s.job.Saved != nil { // a shard that appears later must not delete the rows of the others
		if state, err := s.job.Saved(ctx, task.Pipeline); err != nil {
			return err
		} else if _, err := s.load(ctx); state != nil && !errors.Is(err, catalog.ErrNotFound) {
			return err
		}
	}
	preparer := savemode.New(s.opts, target{s, task.JobID})
	if s.Recreates() {
		var same bool
		err := task.Outage().Do(ctx, func() (err error) {
			same, err = s.hasDefinition(ctx)
			return err
		})
		if err != nil {
			return s.fail(err)
		}
		if same {
			preparer.Modes = savemode.Modes{SchemaMode: savemode.CreateIfMissing, DataMode: savemode.DropData}
		}
	}
	plan, err := preparer.ApplyModes(ctx, task)
	if task.DryRun && cause.Of(err).Code != cause.TargetNotEmpty {
		err = readiness.Unusable(err)
	}
	if err != nil {
		return err
	}
	if task.DryRun && plan.Creates() {
		return nil
	}
	if task.DryRun {
		if err := s.tryBinding(ctx, task); err != nil {
			return readiness.Unusable(s.fail(err))
		}
	}
	if plan.Data == savemode.RequireKey && !s.Overwrites() {
		return s.requireKey(ctx)
	}
	return nil
}

// hasDefinition reports whether the table exists just as the job would create it. Its rows can then be replaced by a
// commit, which keeps them if the job fails.
func (s *sink) hasDefinition(ctx context.Context) (bool, error) {
	if !s.job.Has(release.StagedLoads) {
		return false, nil
	}
	stored, err := s.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	d, err := s.definition()
	return err == nil && stored.Matches(d), err
}

// tryBinding binds the input to the existing table, as a writer would.
func (s *sink) tryBinding(ctx context.Context, task plugin.Task) error {
	t, err := s.load(ctx)
	if err != nil || s.Recreates() || s.adapts() || task.Redefined {
		return err
	}
	b, err := s.bind(t, s.input)
	if err != nil {
		return err
	}
	b.reportTypes(task.Report, s.name)
	b.reportShifts(task.Report, s.name)
	return nil
}

// requireKey fails if the table has rows that the job could not replace by the table's identifier fields.
func (s *sink) requireKey(ctx context.Context) error {
	t, err := s.load(ctx)
	if err != nil {
		return err
	}
	if found, err := table.HasFiles(ctx, t, s.branch); !found || (s.upsert && len(t.Schema().IdentifierFieldIDs) > 0) {
		return err
	}
	if !s.upsert {
		return retry.Permanent(advice.Errorf("table %s has rows, which %s = false would duplicate; remove that option, or %s",
			advice.Plain(s.name), advice.Option(upsertKey), advice.Set("data_save_mode", "APPEND_DATA")))
	}
	return retry.Permanent(advice.Errorf("table %s has rows and no key, so a second copy would duplicate them; %s",
		advice.Plain(s.name), advice.Do(advice.Replace, "use --replace or data_save_mode = DROP_DATA")))
}

// DeletesFirst implements plugin.DataReplacer. The rows of a table that is kept are replaced by the first commit.
func (s *sink) DeletesFirst(ctx context.Context) plugin.Obstacle {
	if !s.Recreates() || !s.Preparer.DeletesFirst(ctx).Exists() {
		return plugin.Obstacle{}
	}
	if same, err := s.hasDefinition(ctx); same || err != nil { // PrepareTable reports the error
		return plugin.Obstacle{}
	}
	return savemode.RecreateObstacle
}

// target is the savemode.Target of a sink.
type target struct {
	*sink
	jobID string
}

func (t target) Dataset(ctx context.Context) plugin.Dataset {
	if t.jobID == "" { // otherwise only the name is needed, for an error
		if stored, err := t.load(ctx); err == nil {
			return dataset(stored)
		}
	}
	return plugin.Dataset{Name: "table " + t.name.String(), Within: []string{t.address + "#" + t.name.String()}}
}

// dataset identifies a table by its UUID, whichever address leads to it.
func dataset(t *catalog.Table) plugin.Dataset {
	return plugin.Dataset{Name: "table " + t.Name.String(), Within: []string{"iceberg#" + cmp.Or(t.UUID, t.Location)}}
}

func (t target) Describe(ctx context.Context) (exists, hasRows bool, _ error) {
	stored, err := t.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return false, false, nil
	} else if err == nil {
		hasRows, err = table.HasFiles(ctx, stored, t.branch)
	}
	return true, hasRows, err
}

// CountRows implements plugin.Pruner.
func (s *sink) CountRows(ctx context.Context) (int64, error) {
	stored, err := s.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return table.CountRows(ctx, stored, s.branch)
}

// CountTarget implements plugin.CountedSink. The rows that the job's first commit will remove do not count.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	stored, err := s.load(ctx)
	if errors.Is(err, catalog.ErrNotFound) {
		return 0, nil
	}
	if err != nil || stored.Properties[s.replaceKey(task.JobID)] != "" {
		return 0, err
	}
	rows, err := table.CountVisible(ctx, stored, s.branch, limit)
	if retry.IsPermanent(err) {
		return 0, plugin.Uncountable("the table's files cannot be read: " + err.Error())
	}
	return rows, err
}

func (t target) Create(ctx context.Context) error {
	d, err := t.definition()
	if err == nil {
		t.limitHistory(d.Properties)
		err = t.catalog.Create(ctx, t.name, d)
	}
	return err // after ErrConflict, the retry finds the table
}

func (t target) Truncate(ctx context.Context) error {
	_, err := table.Change(ctx, t.load, t.branch, time.Now, func(e *table.Edit) error {
		e.Set[t.replaceKey(t.jobID)] = "pending"
		return nil
	})
	return err
}

func (s *sink) replaceKey(jobID string) string { return replaceProperty + jobID + "." + s.branch }

func (t target) Drop(ctx context.Context) error {
	stored, err := t.load(ctx)
	if err != nil {
		return err
	}
	return t.catalog.Drop(ctx, stored)
}

// definition returns the table to create for the input.
func (s *sink) definition() (d catalog.Definition, _ error) {
	d.Properties = ice.Properties{"format-version": "2", maintenanceProperty: "true", catalog.DeleteOldMetadata: "true", "write.metadata.previous-versions-max": "20"}
	if s.input.Comment != "" {
		d.Properties["comment"] = s.input.Comment
	}
	maps.Copy(d.Properties, s.createProperties)
	maps.Copy(d.Properties, s.writeProperties)
	version := d.Properties.GetInt("format-version", 0)
	last := len(s.input.Columns)
	if version < 1 || version > 3 {
		return d, s.opts.Problem(createPropsKey, "", "format-version must be 1, 2 or 3")
	}
	var fields []ice.NestedField
	key := s.keys
	if s.upsert {
		key = s.keyOf(s.input)
	}
	declarer := datafile.Declarer{Version: version, Native: s.job.NativeTypes, NextID: func() int {
		last++
		return last
	}}
	for i, c := range s.input.Columns {
		if slices.Contains(s.keyOf(s.input), c.Name) {
			c.Zone = nil // its instants would stay shifted, see fit.Shift.InKey
		}
		fields = append(fields, ice.NestedField{ID: i + 1, Name: c.Name, Doc: docOf(c), Required: slices.Contains(key, c.Name),
			Type: declarer.Type(c)})
	}
	text := strings.ReplaceAll(s.opts.String(partitionsKey), "${partition_keys}", strings.Join(s.input.PartitionKeys, ","))
	var partitions []ice.PartitionField
	for i, item := range splitList(text) {
		f, err := s.partitionField(item, fields)
		f.FieldID = ice.PartitionDataIDStart + i
		if err == nil && slices.ContainsFunc(partitions, func(p ice.PartitionField) bool {
			return p.Name == f.Name || (p.SourceID() == f.SourceID() && isTemporal(p.Transform) && isTemporal(f.Transform))
		}) {
			err = fmt.Errorf("the partition %s is redundant", item)
		}
		partitions = append(partitions, f)
		if err == nil {
			err = datafile.CheckSpec(ice.NewPartitionSpec(partitions...), fields)
		}
		if err != nil {
			return d, s.opts.Problem(partitionsKey, "", "%v", err)
		}
	}
	d.Schema = ice.NewSchemaWithIdentifiers(0, s.identifiers(fields, key), fields...)
	d.Spec = ice.NewPartitionSpec(partitions...)
	return d, nil
}

func isTemporal(t ice.Transform) bool {
	return slices.Contains([]string{"year", "month", "day", "hour"}, t.String())
}

// identifiers returns the IDs of a key, or none if Iceberg does not allow its columns as identifier fields.
func (s *sink) identifiers(fields []ice.NestedField, key []string) (ids []int) {
	for _, name := range key {
		i := findField(s.opts, fields, name)
		if i < 0 || !fields[i].Required {
			return nil
		}
		switch fields[i].Type.(type) {
		case ice.Float32Type, ice.Float64Type, ice.NestedType:
			return nil
		}
		ids = append(ids, fields[i].ID)
	}
	return ids
}

// partitionField parses a column, day(c), bucket(c, 16) or Spark's bucket(16, c). Iceberg cannot truncate a uuid, so such
// a field becomes a string.
func (s *sink) partitionField(text string, fields []ice.NestedField) (f ice.PartitionField, err error) {
	column, suffix := text, ""
	f.Transform = ice.IdentityTransform{}
	if m := regexp.MustCompile(`^(\w+)\s*\(\s*(?:(\d+)\s*,\s*)?(.*?)\s*(?:,\s*(\d+)\s*)?\)$`).FindStringSubmatch(text); m != nil && findField(s.opts, fields, text) < 0 {
		name := strings.TrimSuffix(strings.ToLower(m[1]), "s")
		column, suffix = m[3], "_"+strings.TrimSuffix(name, "ate")
		if m[2]+m[4] != "" {
			name += "[" + m[2] + m[4] + "]"
		}
		if f.Transform, err = ice.ParseTransform(name); err != nil {
			return f, fmt.Errorf("invalid partition %s: %w", text, err)
		}
	}
	i := findField(s.opts, fields, column)
	if i < 0 {
		return f, advice.Errorf("the table has no column %q", advice.Column(column))
	}
	if _, truncates := f.Transform.(ice.TruncateTransform); truncates && fields[i].Type.Equals(ice.UUIDType{}) {
		fields[i].Type = ice.StringType{}
	}
	f.SourceIDs, f.Name = []int{fields[i].ID}, fields[i].Name+suffix
	for suffix != "" && findField(s.opts, fields, f.Name) >= 0 {
		f.Name += "_"
	}
	return f, nil
}

// CheckNeedsTarget implements plugin.DryPreparer.
func (s *sink) CheckNeedsTarget() bool { return s.job.NeedsTargets }
