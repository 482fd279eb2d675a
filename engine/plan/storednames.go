package plan

import (
	"errors"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The path of a query's rows has no database, because cursors, counters and transforms know the table by its short name. This file
// gives ${database_name} its value nevertheless, and warns where a placeholder lacks the true one.

// ErrOldTarget is the Cause of the warnings that a job keeps a target from before release.QueryTableNames.
var ErrOldTarget = errors.New("the job keeps its target")

const databasePlaceholder = "${database_name"

// storedAs returns the stored table of the first of some tables of a source. A transform may have merged them.
func storedAs(source plugin.Qualifier, tables []string) record.TablePath {
	if len(tables) == 0 {
		return record.TablePath{}
	}
	return source.StoredAs(slices.Min(tables))
}

// databaseOf returns SinkTable.database for a table of a sink.
func (b *builder) databaseOf(sink *node, table *record.Schema, stored func() record.TablePath) string {
	if table.Path.Database != "" {
		return ""
	}
	use := findPlaceholder(sink.spec(), withOwnTarget(sink.spec(), sink.block, table), databasePlaceholder)
	if use == nil {
		return ""
	}
	database := stored().Database
	if database == "" {
		return ""
	}
	keeps, err := b.common.KeepsTableNames(b.ctx)
	if err != nil {
		b.reportFailure(sink, err)
		return ""
	}
	if !keeps {
		return database
	}
	b.problems.Add(conf.Diagnostic{Pos: use.Pos, Warning: true, Cause: ErrOldTarget,
		Help: "replace the placeholder with the name that the target should have"}.
		Saying("the job keeps its target from before release 0.5.0, for which database_name is empty instead of %s", database))
	return ""
}

// warnOfUnnamedTable warns if a target is named after plugin.UnnamedTable, so that other jobs may have the same.
func (b *builder) warnOfUnnamedTable(sink *node, table *record.Schema, stored func() record.TablePath) {
	if table.Table() != plugin.UnnamedTable {
		return
	}
	spec := sink.spec()
	block := withOwnTarget(spec, sink.block, table)
	warning := conf.Diagnostic{Pos: sink.at, Warning: true, Cause: ErrOldTarget, Help: "to choose the name, set table_path beside the query"}
	target := plugin.TargetKey(spec)
	takesInputName := target != "" && block.Lookup(target) == nil && block.Lookup("query") == nil
	if use := findPlaceholder(spec, block, "${table_"); use != nil {
		warning.Pos = use.Pos
	} else if !takesInputName {
		return
	}
	if name := stored().Table; name != "" && name != plugin.UnnamedTable {
		b.problems.Add(warning.Saying("the job keeps its target from before release 0.5.0, for which table %s is called default; "+
			"other jobs may write to the same target", name))
	}
}

// findPlaceholder returns the first value of a sink with a placeholder that begins with prefix, or nil.
func findPlaceholder(spec *option.Spec, block *conf.Node, prefix string) *conf.Node {
	for _, value := range placeholderValues(spec, block) {
		if strings.Contains(value.Text, prefix) {
			return value
		}
	}
	return nil
}

// withDatabase returns a copy of a sink's options in which ${database_name} is replaced.
func withDatabase(spec *option.Spec, block *conf.Node, database string) *conf.Node {
	block = block.Clone()
	for _, value := range placeholderValues(spec, block) {
		value.Text = job.Placeholder.ReplaceAllStringFunc(value.Text, func(match string) string {
			if match == databasePlaceholder+"}" || strings.HasPrefix(match, databasePlaceholder+":") {
				return database
			}
			return match
		})
	}
	return block
}

// placeholderValues returns the values of a sink in which schemaconf.ResolvePlaceholders replaces placeholders.
func placeholderValues(spec *option.Spec, block *conf.Node) (values []*conf.Node) {
	excluded := keysWithoutPlaceholders(spec)
	for _, f := range block.Fields {
		value := f.Value
		if value.Kind == conf.List && len(value.Items) == 1 {
			value = value.Items[0]
		}
		if value.Kind == conf.String && !slices.Contains(excluded, f.Key) {
			values = append(values, value)
		}
	}
	return values
}
