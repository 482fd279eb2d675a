package reporting

import (
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

// tally is what the writers of a target have counted. Pipelines that share a target exchange it as JSON.
type tally struct {
	Written int64 `json:"written"`
	Changes int64 `json:"changes,omitempty"` // batches with an update or a delete
	// Rereads indicates that a restart may have read rows again that were counted before.
	Rereads bool `json:"rereads,omitempty"`

	keySets       int64 // how many key sets have got keys: one for each node and attempt
	keysChecked   int64 // rows whose keys were looked up
	keysForgotten int64 // keys for which there was no memory
	keysRepeated  int64
	keysRejected  int64 // rows that the writers have rejected after their keys were looked up
	disjoint      int64 // merged rows that have no field which an earlier row of their key had
}

func (t *tally) add(o tally) {
	t.Written += o.Written
	t.Changes += o.Changes
	t.Rereads = t.Rereads || o.Rereads
	t.keySets += o.keySets
	t.keysChecked += o.keysChecked
	t.keysForgotten += o.keysForgotten
	t.keysRepeated += o.keysRepeated
	t.keysRejected += o.keysRejected
	t.disjoint += o.disjoint
}

// evidence is what is known about a target at the end of a run.
type evidence struct {
	tally
	name       string
	rows       int64  // in the target, which was empty before the run
	notCounted string // why rows is not known, or ""
	incomplete bool   // the tally lacks the rows before a restore, see earlierCounts

	keyed    bool // a row replaces an earlier one with its key
	watched  bool // the writers have looked for repeated keys
	distinct bool // see plan.Destination.Distinct
	integers bool // the key has only integers, which no target takes for equal if they differ
	shared   bool // several tables write to it
	namesake bool // see plan.Destination.Namesake
	apart    bool // other pipelines, which may run on other nodes, write to it too
}

// verdict is the result of a comparison.
type verdict struct {
	comparison report.Comparison
	note       string
	replaced   int64
	difference report.Difference // has no Code if there is none, and no Table
}

func notCompared(why string) verdict { return verdict{comparison: report.NotCompared, note: why} }

// decide compares the rows of a target with those written to it. Where it cannot tell a difference from an effect of
// the job itself, it reports none.
func decide(e evidence) verdict {
	switch {
	case e.Changes > 0:
		return notCompared("the rows include updates or deletes")
	case e.notCounted != "":
		return decideByKeys(e)
	case e.rows == e.Written:
		return verdict{comparison: report.CountsMatch}
	case e.rows > e.Written && e.namesake:
		return notCompared("the target has more rows, but another target of the job has a similar name and may be the same")
	case e.hasOnlyParts() && e.rows == e.Written-e.keysRepeated:
		return verdict{comparison: report.KeysChecked, note: partsMerged}
	case e.rows < e.Written && e.keyed && e.Rereads:
		return notCompared("the source has read an unknown number of rows again after a restart")
	}
	v := verdict{comparison: report.CountsDiffer}
	keyCannotMerge := !e.keyed || (e.distinct && e.integers)
	switch {
	case e.rows > e.Written:
		v.difference = rowsExtra(e.rows - e.Written)
	case keyCannotMerge:
		v.difference = rowsMissing(e.Written - e.rows)
	default:
		v.replaced = e.Written - e.rows
		v.difference = rowsReplaced(e, v.replaced)
	}
	v.difference = v.difference.Counted("%s has %d of %d written rows", e.name, e.rows, e.Written)
	return v
}

const partsMerged = "rows with the same key have different fields, and were merged"

// hasOnlyParts reports whether it is proven that no row has replaced a value of another one.
func (e evidence) hasOnlyParts() bool {
	return e.disjoint == e.Written && e.keySets == 1 && !e.incomplete && !e.apart
}

// decideByKeys is decide for a target that was not counted.
func decideByKeys(e evidence) verdict {
	v := notCompared(e.notCounted)
	if e.keyed && e.distinct {
		v.comparison = report.KeysChecked
		return v
	}
	if !e.watched {
		return v
	}
	if e.hasOnlyParts() && e.keysRepeated > 0 {
		return verdict{comparison: report.KeysChecked, note: partsMerged}
	}
	v.replaced = max(0, e.keysRepeated-e.keysRejected) // a rejected row neither replaces nor is replaced
	if v.replaced > 0 {
		v.difference = rowsReplaced(e, v.replaced)
		v.difference = v.difference.Counted("%d of %d rows written to %s repeat a key", v.replaced, e.Written, e.name)
	}
	switch {
	case e.keysForgotten > 0:
		v.note += fmt.Sprintf("; the job stopped looking for repeated keys when they filled %d MiB", keyMemory>>20)
	case e.incomplete || e.keySets > 1 || e.keysChecked < e.Written:
		v.note += "; repeated keys were found only among the rows that one node wrote without a restart"
	case e.apart:
		v.note += "; keys that repeat across pipelines were found only if these ran on one node"
	case e.keysRepeated > 0 && e.keysRejected > 0:
		v.note += "; repeated keys may be those of rejected rows"
	default:
		v.comparison = report.KeysChecked
	}
	return v
}

func rowsReplaced(e evidence, rows int64) report.Difference {
	d := report.Difference{
		Code:   report.RowsReplaced,
		Count:  rows,
		Cause:  "rows have replaced each other, because they have the same key",
		Remedy: uniqueKeyRemedy,
	}
	switch {
	case e.shared:
		d.Cause = "several tables are written to one target, where rows with the same key have replaced each other"
		d.Remedy = sharedTargetRemedy
	case e.distinct:
		d.Cause = "the target has fewer rows than were written, as when it takes different keys for the same key"
		d.Remedy = "give the key columns of the target the types and collations of the source, or let the job create the target"
	}
	return d
}

var (
	uniqueKeyRemedy = advice.Define("%s, and write to a new target or drop this one first, because an existing target keeps its key",
		advice.Do(advice.ChooseKey, "use a key that is unique among the rows, with primary_keys or seikan copy --key").
			For(advice.Copy, uniqueKeyWith, advice.Plain("--key")).
			For(advice.Local, uniqueKeyWith, advice.Option("primary_keys")).
			For(advice.Cluster, uniqueKeyWith, advice.Option("primary_keys")).
			For(advice.Console, "use a key that is unique among the rows"))

	sharedTargetRemedy = advice.Define("give each table its own target, as with ${table_name} or ${schema_name} in its name, or %s",
		advice.Do(advice.ChooseKey, extendKey).For(advice.Copy, extendKey).For(advice.Console, extendKey))

	runAgain = advice.Do(advice.Replace, "replace the rows with seikan copy --replace or data_save_mode = DROP_DATA").
			For(advice.Console, "run the job again, replacing the existing rows")
	missingRemedy = advice.Define("remove the trigger, rule, expiry or merging key from the target, or stop the other writer, and %s", runAgain)
	extraRemedy   = advice.Define("stop the other writer or trigger, or use a key or exactly-once delivery against repeats, and %s", runAgain)
)

const uniqueKeyWith = "unless you want one row for each key, use a key that is unique among the rows, with %s"

const extendKey = "add a column to the key that tells the tables apart"

func rowsMissing(rows int64) report.Difference {
	return report.Difference{
		Code:   report.RowsMissing,
		Count:  rows,
		Cause:  "the target has fewer rows than were written: it has dropped or merged some, or another writer has deleted them",
		Remedy: missingRemedy,
	}
}

func rowsExtra(rows int64) report.Difference {
	return report.Difference{
		Code:   report.RowsExtra,
		Count:  rows,
		Cause:  "the target has more rows than were written: a restart has repeated some, or another writer or trigger has added them",
		Remedy: extraRemedy,
	}
}
