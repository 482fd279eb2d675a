package verify

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/runtime/mirrorcheck"
)

// MaxTime is how long a comparison may take that nobody waits for.
const MaxTime = time.Hour

// Record is a comparison in the history of a job. Only Error may have values of the rows.
type Record struct {
	TookMS   int64          `json:"took_ms"`
	Repaired bool           `json:"repaired"`
	Error    string         `json:"error,omitempty"`
	Targets  []TargetRecord `json:"targets,omitempty"`

	parts advice.Packed // of Error
}

// TargetRecord is the result for a target of the job.
type TargetRecord struct {
	Target     string   `json:"target"`           // such as "table orders"
	Tables     []string `json:"tables,omitempty"` // of the source, whose rows it gets
	SourceRows int64    `json:"source_rows"`
	TargetRows int64    `json:"target_rows"`
	Missing    int64    `json:"missing"`  // rows that only the source has
	Changed    int64    `json:"changed"`  // rows with other values
	Extra      int64    `json:"extra"`    // rows that only the target has
	Changing   int64    `json:"changing"` // rows that changed all the time and were not compared
	More       bool     `json:"more"`     // there may be more differences
	// Outside counts the rows that only the target has, if the run covers only a part of it. TargetRows does not include them.
	Outside int64 `json:"outside,omitempty"`
	// Unrepairable says why the target cannot be repaired.
	Unrepairable string `json:"unrepairable,omitempty"`
}

// Record returns the results for the history.
func (c *Comparison) Record(began time.Time, repaired bool, err error) Record {
	out := Record{TookMS: time.Since(began).Milliseconds(), Repaired: repaired}
	if err != nil {
		out.Error = secret.Conceal(err.Error())
		out.parts = advice.Pack(advice.WhileHandlingRows(err))
	}
	if c == nil {
		return out
	}
	for _, t := range c.targets {
		r := t.table.Result()
		one := TargetRecord{
			Target:     t.place,
			SourceRows: r.Source,
			TargetRows: r.Target,
			Missing:    r.Missed + r.Repeated + r.SourceRejected.Rows,
			Changed:    r.Changed,
			Extra:      r.Extra + r.Kept,
			Outside:    r.Outside,
			Changing:   r.Changing,
			More:       r.More || r.TargetRejected.Rows > 0 || len(r.Undecodable) > 0,
		}
		for _, from := range t.from {
			one.Tables = append(one.Tables, from.name)
		}
		if t.unrepairable != nil {
			one.Unrepairable = t.unrepairable.Error()
		}
		out.Targets = append(out.Targets, one)
	}
	return out
}

// Differences says for each table of the sources how its targets differ, "" if they are equal.
func (r Record) Differences() map[string]string {
	out := map[string]string{}
	for _, t := range r.Targets {
		difference := ""
		if t.Missing+t.Changed+t.Extra > 0 || t.More || t.SourceRows != t.TargetRows {
			difference = fmt.Sprintf("%s differs from the source: rows missing %d, changed %d, extra %d", t.Target, t.Missing, t.Changed, t.Extra)
		}
		for _, table := range t.Tables {
			out[table] = cmp.Or(out[table], difference)
		}
	}
	return out
}

// Unexplained is Differences without the tables whose differences the report of the run already explains.
func (r Record) Unexplained(p *plan.Plan, known []report.Difference) map[string]string {
	out := r.Differences()
	drifted := map[string]bool{}
	for _, t := range r.Targets {
		for _, table := range t.Tables {
			drifted[table] = drifted[table] || mirrorcheck.Unexplained(p, known, table, t.verified()) > 0
		}
	}
	maps.DeleteFunc(out, func(table, difference string) bool { return difference != "" && !drifted[table] })
	return out
}

// Event returns the message and the detail of the event that keeps the record.
func (r Record) Event() (message, detail string) {
	differ, equal := int64(0), true
	for _, t := range r.Targets {
		differ += t.Missing + t.Changed + t.Extra
		equal = equal && !t.More && t.SourceRows == t.TargetRows
	}
	switch {
	case r.Error != "":
		message = r.Error
	case differ == 0 && !equal:
		message = "not all rows could be compared"
	case differ == 0 && slices.ContainsFunc(r.Targets, func(t TargetRecord) bool { return t.Outside > 0 }):
		message = "the rows of this run are equal"
	case differ == 0:
		message = "source and target are equal"
	default:
		message = fmt.Sprintf("%d rows differ between source and target", differ)
	}
	text, err := json.Marshal(struct {
		Record
		Parts advice.Packed `json:"parts,omitempty"`
	}{r, r.parts})
	if err != nil {
		return message, ""
	}
	return message, string(text)
}
