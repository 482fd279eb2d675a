package plugin

import (
	"errors"
	"fmt"
	"maps"
)

// Promise names something that a user can rely on, whichever sink a job writes to. The names appear in JSON output.
type Promise string

// The promises. PromiseKinds describes each one.
const (
	Counts      Promise = "count"
	AppliesKeys Promise = "keys"
	Mirrors     Promise = "mirror"
	MarksStale  Promise = "schema_changes"
	Verifies    Promise = "verify"
	Repairs     Promise = "repair"
	Retries     Promise = "retry"
	KeepsOld    Promise = "replace"
	Follows     Promise = "follow"
)

// PromiseKind describes a promise.
type PromiseKind struct {
	Promise     Promise
	Title, Text string // for the manual
	// implemented reports whether a sink has what the engine needs to keep the promise.
	implemented func(Sink, *Scheme) bool
	// shared indicates that the kit also gives that to sinks which do not keep the promise.
	shared bool
}

// PromiseKinds lists every promise.
var PromiseKinds = []PromiseKind{
	{Counts, "Count", "A batch run that fills a target compares its number of rows with the rows written.", is[CountedSink], false},
	{AppliesKeys, "Keys", "Updates and deletes are applied by key, and repeated keys are reported.", is[KeyedSink], true},
	{Mirrors, "Mirror", "A mirror and a resync delete the rows that the source lacks.", is[Pruner], false},
	{MarksStale, "Schema", "A mirror follows a schema change, or marks the table out of sync.", is[Pruner], false},
	{Verifies, "Verify", "`seikan verify` compares the rows with the source.", is[ReadableSink], false},
	{Repairs, "Repair", "`seikan verify --repair` corrects the rows that differ.", is[RepairableSink], false},
	{Retries, "Retry", "`seikan job rejected --retry` writes rejected rows.", is[RepairableSink], false},
	{KeepsOld, "Replace", "A run that replaces the data keeps the old data if it fails.", is[DataReplacer], false},
	{Follows, "Follow", "`seikan copy --follow` keeps the target in sync with a database.", takesChanges, false},
}

func is[Capability any](s Sink, _ *Scheme) bool {
	_, ok := s.(Capability)
	return ok
}

func takesChanges(s Sink, scheme *Scheme) bool {
	return scheme != nil && (scheme.ManyTables || scheme.Flat) && is[Pruner](s, scheme)
}

// Terms say whether a sink keeps a promise. Their texts are for the manual, with options in backquotes.
type Terms struct {
	Kept      bool   `json:"kept"`
	Condition string `json:"condition,omitempty"` // under which it is kept; it follows "yes,"
	Reason    string `json:"reason,omitempty"`    // why it is not kept; it follows "because"
}

// Kept returns the terms of a promise that is kept without a condition.
func Kept() Terms { return Terms{Kept: true} }

// KeptOnly returns the terms of a promise that is kept under a condition, such as "with a key".
func KeptOnly(condition string) Terms { return Terms{Kept: true, Condition: condition} }

// NotKept returns the terms of a promise that a sink cannot keep.
func NotKept(reason string) Terms { return Terms{Reason: reason} }

// Promises has the terms of each promise for a sink.
type Promises map[Promise]Terms

// AllPromises returns the same terms for every promise. Frameworks use it; a connector declares its exceptions with With.
func AllPromises(terms Terms) Promises {
	all := Promises{}
	for _, kind := range PromiseKinds {
		all[kind.Promise] = terms
	}
	return all
}

// TablePromises returns the promises of a sink for tables that may have a key, with its terms for KeepsOld.
func TablePromises(replacing Terms) Promises {
	return AllPromises(Kept()).
		With(KeptOnly("with a key"), AppliesKeys, Mirrors, Repairs).
		With(replacing, KeepsOld)
}

// With returns a copy of p with other terms for some promises.
func (p Promises) With(terms Terms, promises ...Promise) Promises {
	out := maps.Clone(p)
	for _, promise := range promises {
		out[promise] = terms
	}
	return out
}

// CheckPromises returns the promises that a sink leaves undeclared, and those whose terms contradict its Prototype.
func (f *SinkFactory) CheckPromises() error {
	if f.Prototype == nil {
		return errors.New("the factory has no Prototype")
	}
	var problems []error
	for _, kind := range PromiseKinds {
		terms := f.Promises[kind.Promise]
		implemented := kind.implemented(f.Prototype, SchemeOf(f.Spec.Name))
		switch {
		case !terms.Kept && terms.Reason == "":
			problems = append(problems, fmt.Errorf("%s is undeclared: keep the promise, or say why the sink cannot", kind.Promise))
		case terms.Kept && !implemented:
			problems = append(problems, fmt.Errorf("%s is promised, but %T does not implement it", kind.Promise, f.Prototype))
		case !terms.Kept && implemented && !kind.shared:
			problems = append(problems, fmt.Errorf("%s is denied, but %T implements it", kind.Promise, f.Prototype))
		}
	}
	return errors.Join(problems...)
}
