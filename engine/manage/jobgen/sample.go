package jobgen

import (
	"context"
	"errors"
	"maps"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
	"seikan/engine/plugin"
	"seikan/engine/transform/expr/syntax"
)

// ChoiceProblem says what is wrong with a TableChoice.
type ChoiceProblem struct {
	Field   string `json:"field,omitempty"`  // the JSON name of the field at fault, if it is known
	Column  string `json:"column,omitempty"` // the entry of rename, types or masks, if it is known
	Message string `json:"message"`
}

// SampleJob returns a job file that reads one table of a NamedEndpoint through the transforms that a job with this choice has.
// It has no secrets and no target, and ignores the cursor. If the choice is invalid, the result is a problem instead.
func (p Endpoint) SampleJob(ctx context.Context, job plugin.Job, table string, choice TableChoice) (string, *ChoiceProblem, error) {
	job.Log = unlogged.Log
	job.Parallelism = 1
	schema, err := p.describeTable(ctx, job, table)
	if err != nil {
		return "", nil, err
	}
	chosen := chosenTable{Schema: schema, TableChoice: choice}
	if problem := chosen.problem(); problem != nil {
		return "", problem, nil
	}
	chosen.Cursor = ""
	chosen.Overlap = 0
	chosen.Target = ""
	d := Database{From: p, Names: []string{table}, chosen: []chosenTable{chosen}}
	reader, source, err := d.tablesSource(false)
	if err != nil {
		return "", nil, err
	}
	env := conf.ObjectOf("job.mode", "BATCH", TypesKey, NativeTypes)
	text := conf.Format(d.jobFile(env, section("source", reader, source), section("sink", "Console", conf.ObjectOf())))
	file, err := WithConnections(text, p, Endpoint{})
	return file, nil, err
}

// problem is check, with the field at fault: it adds one choice after the other, until check fails.
func (t chosenTable) problem() (found *ChoiceProblem) {
	if t.check() == nil {
		return nil
	}
	partial := chosenTable{Schema: t.Schema}
	blame := func(field, column string) {
		if err := partial.check(); err != nil && found == nil {
			found = &ChoiceProblem{Field: field, Column: column, Message: reasonOf(err, err.Error())}
		}
	}
	blameEach := func(field string, from map[string]string, to *map[string]string) {
		*to = map[string]string{}
		for _, column := range slices.Sorted(maps.Keys(from)) {
			(*to)[column] = from[column]
			blame(field, column)
		}
	}
	partial.Key = t.Key
	blame("key", "")
	partial.Include = t.Include
	partial.Exclude = t.Exclude
	blame("exclude", "")
	blameEach("rename", t.Rename, &partial.Rename)
	blameEach("types", t.Types, &partial.Types)
	blameEach("masks", t.Masks, &partial.Masks)
	partial.Where = t.Where
	blame("where", "")
	partial.Cursor = t.Cursor
	blame("cursor", "")
	partial.Target = t.Target
	blame("target", "")
	partial = t
	blame("", "")
	return found
}

// fieldOfStep has the field of TableChoice that each transform of a SampleJob carries out.
var fieldOfStep = map[string]string{
	"transform/Convert":     "types",
	"transform/Sql":         "where",
	"transform/Mask":        "masks",
	"transform/Filter":      "exclude",
	"transform/FieldRename": "rename",
}

// SampleProblem returns the choice because of which a SampleJob cannot be planned, or nil if err has another cause.
func SampleProblem(err error) *ChoiceProblem {
	var found conf.Diagnostics
	if !errors.As(err, &found) {
		return nil
	}
	for _, d := range found {
		if field := fieldOfStep[d.Plugin]; field != "" && !d.Warning {
			return &ChoiceProblem{Field: field, Message: reasonOf(d, wording.Brief(d.MessageParts.In(d.Message)).Error())}
		}
	}
	return nil
}

// reasonOf returns message, or for an error in a filter its reason alone: the user has not written the query around the filter.
func reasonOf(err error, message string) string {
	if inQuery, ok := errors.AsType[*syntax.Error](err); ok {
		return inQuery.Message
	}
	return message
}
