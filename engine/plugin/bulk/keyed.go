package bulk

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Keyed is a Sink whose target can hold a record for each key, such as a document. From the Facts that its connector
// declares, it decides about mirrors, resyncs, schema changes and repairs. A connector embeds it, sets Sink, and calls Init.
type Keyed struct {
	Sink
	facts     Facts
	job       plugin.Job
	opts      *option.Values
	exclusive bool // see Exclusive
	shared    bool // another table of the job may write to the same records
}

// Facts describe how the sink of one table stores its rows.
type Facts struct {
	// Store is nil if the records of the table cannot be told from others. NoStore then says why.
	Store   Store
	NoStore string
	// Place names the index or collection. With IsPrefix, it is the beginning of the names that the sink writes to.
	Place    string
	IsPrefix bool

	Upserts    bool // a row overwrites the record with its key
	Whole      bool // it also removes the record's other fields
	HasFields  bool // a record has a field for each column
	DerivedKey bool // the key is the primary key of the table, and no option names it
	KeyInField bool // records are found by the fields of the key, so they are lost if one is renamed

	// New is the connector's plugin.SinkFactory.New, with which an exclusive sink is made again after a schema change. It
	// may be nil.
	New func(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error)
	// Alter adapts the definition of the target to a change. It is called on the new sink, perhaps repeatedly. It may be nil.
	Alter func(ctx context.Context, task plugin.Task, change *record.SchemaChange) error
	// BeforePass deletes or reports the records that a resync would miss, although it prunes. The resync then writes every
	// row of the table. BeforePass may be repeated, and may be nil.
	BeforePass func(ctx context.Context, task plugin.Task) error
	// Swap applies an action by means of a staging target, and reports whether it has. It may be repeated, and may be nil.
	Swap func(ctx context.Context, task plugin.Task, action record.TableAction) (bool, error)
}

// ExclusiveOption allows a sink to delete what it has not written. Without it, env.mirror deletes only by key, because
// several jobs may mirror into one target.
var ExclusiveOption = option.Option{Key: "exclusive", Group: option.Writing, Type: option.Bool, Default: false, Since: "0.3.0",
	Doc: "Whether the target holds only this table, so that `mirror` and a resync " +
		"delete the rows and fields that the source lacks."}

var exclusiveIfAlone = advice.Define("if the target holds only this table, %s", advice.Set("exclusive", "true").InSink())

// Exclusive reports whether ExclusiveOption applies. It does not to a job that continues from an earlier release, because
// seikan copy would add the option when it resumes one.
func Exclusive(job plugin.Job, opts *option.Values) bool {
	return opts.Bool(ExclusiveOption.Key) && !job.OldDefaults
}

// Init completes the sink. It returns an error if the options ask for what the facts rule out.
func (k *Keyed) Init(job plugin.Job, opts *option.Values, facts Facts) error {
	k.keyed = k
	k.facts = facts
	k.job, k.opts = job, opts
	k.exclusive = Exclusive(job, opts)
	key := ExclusiveOption.Key
	switch {
	case k.exclusive && facts.Store == nil:
		return opts.Problem(key, "remove the option", "%s", facts.NoStore)
	case k.exclusive && facts.Upserts && !facts.Whole:
		return opts.Problem(key, "remove write_mode", "an exclusive sink replaces whole documents, and cannot merge")
	case job.Previous != nil: // once for each block
	case opts.Bool(key) && !k.exclusive:
		opts.Predict(opts.Problem(key, submitAgain,
			"the job began with an earlier release, so the target keeps the rows and fields that the source lacks"))
	case job.Mirror && job.Captured && !opts.Given(key) && facts.Store != nil && job.Log != nil:
		report.LogPrediction(job.Log, "the mirror keeps the rows and fields of the target that the source lacks", "target", k.Name,
			"help", exclusiveIfAlone)
	}
	return nil
}

// TargetKey implements plugin.SharedTargetSink.
func (k *Keyed) TargetKey() string { return "bulk " + k.Server }

// ShareTarget implements plugin.SharedTargetSink.
func (k *Keyed) ShareTarget(sinks []plugin.Sink) {
	for _, s := range sinks {
		other := baseOf(s).keyed
		k.shared = k.shared || (other != k && overlap(&k.facts, &other.facts))
	}
}

// overlap reports whether two sinks of a server may write to the same place.
func overlap(a, b *Facts) bool {
	aContainsB := a.IsPrefix && strings.HasPrefix(b.Place, a.Place)
	bContainsA := b.IsPrefix && strings.HasPrefix(a.Place, b.Place)
	return a.Place == b.Place || aContainsB || bContainsA
}

// Shared implements plugin.Pruner.
func (k *Keyed) Shared() bool { return k.shared }

// Prunable implements plugin.Pruner.
func (k *Keyed) Prunable() string {
	if !k.exclusive || k.shared || !k.facts.Upserts || k.job.History {
		return ""
	}
	return k.Name
}

// Mirrors reports whether the first copy of the table deletes the records that the source lacks.
func (k *Keyed) Mirrors() bool { return k.job.Mirror && k.job.Captured && k.Prunable() != "" }

// MaySwap reports whether the job may replace the whole target while it runs.
func (k *Keyed) MaySwap() bool { return k.exclusive && !k.shared && k.job.Swaps() }

// CountRows implements plugin.Pruner.
func (k *Keyed) CountRows(ctx context.Context) (int64, error) {
	if k.facts.Store == nil {
		return 0, plugin.Uncountable(k.facts.NoStore)
	}
	return k.facts.Store.Count(ctx, 0)
}

// KeepsOldFields implements plugin.SchemalessSink.
func (k *Keyed) KeepsOldFields() bool { return k.facts.Upserts && k.facts.HasFields && !k.job.History }

// HasOnlyColumns reports whether a field without a column is a difference, because no other writer can keep one.
func (k *Keyed) HasOnlyColumns() bool { return k.facts.Upserts && k.facts.Whole }

// RepairSink implements plugin.RepairableSink.
func (k *Keyed) RepairSink() (plugin.Sink, error) {
	switch {
	case !k.facts.Upserts:
		return nil, errors.New("the job does not replace rows by their key")
	case k.facts.Store == nil:
		return nil, errors.New(k.facts.NoStore)
	case k.shared:
		return nil, fmt.Errorf("other tables of the job write to %s as well", k.Name)
	}
	return k.RetrySink(), nil
}

// RetrySink implements plugin.RepairableSink.
func (k *Keyed) RetrySink() plugin.Sink { return &k.Sink }

var submitAgain = advice.Define("%s", advice.Do(advice.StartOver, "submit the job again, or add --restart to seikan copy"))
