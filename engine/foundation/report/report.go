// Package report describes what a run did with its rows, and where its targets are known to differ from its sources.
//
// Start reading at [Report]. Plugins add a [Difference] through plugin.Job.Report or plugin.Task.Report, and the
// coordinator of each pipeline adds the counts (engine/runtime/reporting/report.go). codes.go lists the kinds of differences,
// and origin.go decides where each appears.
//
// Only Difference.Example and Statement may contain a value of a row, because everything else reaches SQL views and alerts.
package report

// Report is the account of a run, or of one of its pipelines. The report of a continuous job is its current state.
type Report struct {
	Tables      []Table      `json:"tables"`
	Differences []Difference `json:"differences"`
	// Notes are the choices and predictions that pass a strict job.
	Notes []Difference `json:"notes,omitempty"`
	// TablesOmitted is the number of further tables, for which the stored report had no room.
	TablesOmitted int `json:"tables_omitted,omitempty"`
	// Hosted lists the connectors that ran from jars. The rows of such a sink are only known to be handed over.
	Hosted []HostedPlugin `json:"hosted,omitempty"`
}

// HostedPlugin identifies the jar of a source or sink.
type HostedPlugin struct {
	Action string `json:"action"` // as in Table.Sink
	Kind   string `json:"kind"`   // source or sink
	Name   string `json:"name"`
	Jar    string `json:"jar"` // name of the file, which has the version
	SHA256 string `json:"sha256"`
}

// Table accounts for the rows of one table in one sink. The counts include those of the runs that this one continues.
type Table struct {
	Pipeline int    `json:"pipeline"`
	Sink     string `json:"sink"`   // such as Sink[0]-Jdbc
	Table    string `json:"table"`  // name of the table in the rows that reach the sink
	Target   string `json:"target"` // name of the table, index, topic or directory that gets the rows, if the sink has one

	Read     int64 `json:"read"`     // rows that the source has read for this table, including rejected ones
	Filtered int64 `json:"filtered"` // rows that a transform has dropped
	Written  int64 `json:"written"`  // rows that the target has accepted, including those that were replaced
	Rejected int64 `json:"rejected"` // rows that could not be read, converted or written
	Replaced int64 `json:"replaced"` // written rows that a later row of the run with the same key has replaced
	Deleted  int64 `json:"deleted"`  // written rows that are deletes

	// InTarget is the number of rows in the target at the end of the run, or nil if they were not counted.
	InTarget   *int64     `json:"in_target,omitempty"`
	Comparison Comparison `json:"comparison"`
	// Note says why the comparison was not made or is incomplete.
	Note string `json:"note,omitempty"`
}

// Comparison says how the rows of a target were compared with the rows that the run has written.
type Comparison string

// The comparisons.
const (
	CountsMatch  Comparison = "counts_match"  // the target has as many rows as the run has left there
	CountsDiffer Comparison = "counts_differ" // it has more or fewer, and a difference says so
	KeysChecked  Comparison = "keys_checked"  // it was not counted, but Replaced has every key that the run repeated
	NotCompared  Comparison = "not_compared"  // see Table.Note
)
