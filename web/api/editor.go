package api

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/plan"
)

// JobFile is a job file in the editor.
type JobFile struct {
	Text   string `json:"text"`
	Format string `json:"format"` // hocon, json or sql
	// Variables are the values of ${name} in the file.
	Variables map[string]string `json:"variables,omitempty"`
	// BasedOn is the ID of the job whose file was edited. Masked secrets in the text keep the value that they have there.
	BasedOn string `json:"based_on,omitempty"`
	// Saved is the name of the saved job whose file was edited, likewise. The variables run_date and run_time are then those of now.
	Saved string `json:"saved,omitempty"`
}

// JobCheck is what is known about a job file before it runs: what seikan check says.
type JobCheck struct {
	Problems  []JobProblem `json:"problems"` // errors and warnings, in the order of the file
	JobName   string       `json:"job_name"`
	Streaming bool         `json:"streaming,omitempty"`
	Variables []Variable   `json:"variables"`
	Plan      *Plan        `json:"plan"` // null: there are errors, or only the syntax was checked
}

// Variable is a variable of a job file.
type Variable struct {
	Name    string `json:"name"`
	Default string `json:"default,omitempty"`
	Set     bool   `json:"set"`    // it has a value
	Secret  bool   `json:"secret"` // an option that holds a secret uses it
}

// JobProblem is an error or a warning at a place in a job file. Lines and columns count from 1, columns in characters.
type JobProblem struct {
	Node      string `json:"node,omitempty"` // that has found the error, see Plan
	Code      string `json:"code"`
	Warning   bool   `json:"warning"` // the job can run
	Line      int    `json:"line"`
	Column    int    `json:"column"`
	EndColumn int    `json:"end_column"`
	Message   string `json:"message"`            // what is wrong
	Expected  string `json:"expected,omitempty"` // short, to show next to the place
	Help      string `json:"help,omitempty"`     // how to fix it
	Fix       *Fix   `json:"fix,omitempty"`
	Plugin    string `json:"plugin,omitempty"`   // whose options it is about, as in GET /plugins: kind/name, such as sink/Jdbc
	Option    string `json:"option,omitempty"`   // the one it is about, with those around it, such as schema.fields
	Brief     string `json:"brief,omitempty"`    // the message without its option, to show beside the option's field
	Variable  string `json:"variable,omitempty"` // that has no value
	// Options are the keys of the options that the message is about, such as those that are missing.
	Options []string `json:"options,omitempty"`

	// The parts only pass between nodes.
	MessageParts  advice.Packed `json:"message_parts,omitempty" jsonschema:"-"`
	ExpectedParts advice.Packed `json:"expected_parts,omitempty" jsonschema:"-"`
	HelpParts     advice.Packed `json:"help_parts,omitempty" jsonschema:"-"`
}

// Fix is a change that solves a problem: it replaces the text from column to end_column.
type Fix struct {
	Text string `json:"text"`
}

// Plan is what a job would do.
type Plan struct {
	ExactlyOnce bool         `json:"exactly_once"`         // for all sinks
	Unverified  bool         `json:"unverified,omitempty"` // for any sink, see PlanVertex
	Streaming   bool         `json:"streaming"`
	Slots       int          `json:"slots"` // it needs
	SlotsFree   *int         `json:"slots_free"`
	Vertices    []PlanVertex `json:"vertices"`
	Mirror      bool         `json:"mirror,omitempty"` // rows that the source does not have are deleted from the targets
	Flows       []plan.Flow  `json:"flows"`            // the target of each table
	// Node is the address of the node that has made the plan and would run the job, because of local files that the nodes do not share.
	Node       string `json:"node,omitempty"`
	NodeReason string `json:"node_reason,omitempty"` // input, earlier_runs, moved, submitted or eligible
}

// PlanVertex is a source, a transform or a sink of a plan.
type PlanVertex struct {
	VertexID   int         `json:"vertex_id"`
	PipelineID int         `json:"pipeline_id"`
	Kind       string      `json:"kind"`
	PluginName string      `json:"plugin_name"`
	Line       int         `json:"line"` // in the job file
	Inputs     []int       `json:"inputs"`
	Tables     []PlanTable `json:"tables"` // that it sends on, or writes
	// ExactlyOnce and Delivery are the guarantee of a sink, and the reason for it.
	ExactlyOnce bool     `json:"exactly_once,omitempty"`
	Unverified  bool     `json:"unverified,omitempty"` // a hosted plugin is involved, so not even at-least-once is known
	Delivery    string   `json:"delivery,omitempty"`
	Creates     []string `json:"creates,omitempty"` // tables and directories that do not exist yet
	Deletes     []string `json:"deletes,omitempty"` // existing data that the sink deletes
	// DeletesFirst says which of that data is deleted before the new data is loaded, and why.
	DeletesFirst []string `json:"deletes_first,omitempty"`
}

// PlanTable is a table with its columns.
type PlanTable struct {
	Table   string       `json:"table_path"`
	Columns []PlanColumn `json:"columns"`
}

// PlanColumn is a column of a table.
type PlanColumn struct {
	Name string `json:"name"`
	Type string `json:"type"` // SeaTunnel's, such as DECIMAL(10,2)
}

// Preview has the first rows that each sink would receive. Nothing is written.
type Preview struct {
	Tables []PreviewTable `json:"tables"`
	Node   string         `json:"node,omitempty"` // that has read the rows, see Plan
}

// PreviewTable are the rows that a sink would receive of a table.
type PreviewTable struct {
	VertexID   int          `json:"vertex_id"`
	PluginName string       `json:"plugin_name"`
	Table      string       `json:"table_path"`
	Columns    []PlanColumn `json:"columns"`
	Rows       [][]*string  `json:"rows"`
	Kinds      []string     `json:"kinds"` // of the rows: +I, -U, +U or -D
}

// Plugin is a connector or transform with its options, or env.
type Plugin struct {
	Kind      string         `json:"kind"` // source, transform, sink or env
	Name      string         `json:"name"`
	Category  string         `json:"category"` // databases, queues, files, search, services, testing, transforms, hosted, or job for env
	Summary   string         `json:"summary"`
	Doc       string         `json:"doc"`
	Example   string         `json:"example"`
	Supported bool           `json:"supported"`          // false: SeaTunnel has it, Seikan doesn't
	Instead   string         `json:"instead,omitempty"`  // what to use instead of one that isn't supported
	Delivery  *Delivery      `json:"delivery,omitempty"` // of a sink
	Connects  bool           `json:"connects"`           // its connection can be tested
	Options   []PluginOption `json:"options"`
	Rules     []string       `json:"rules"` // on several options; required ones are marked
}

// Delivery is what a sink guarantees about rows that are read again after a failure: at_least_once, idempotent (they
// overwrite themselves) or exactly_once.
type Delivery struct {
	Usual string `json:"usual"` // with the options of the example
	Best  string `json:"best"`
	Key   string `json:"key,omitempty"`   // the option that enables the best guarantee, if it needs one
	Value string `json:"value,omitempty"` // the value to give that option
}

// PluginOption is an option of a plugin.
type PluginOption struct {
	Key       string         `json:"key"`
	Type      string         `json:"type"` // as option.Type names it
	Required  bool           `json:"required"`
	Default   any            `json:"default,omitempty"`
	Choices   []string       `json:"choices,omitempty"`
	Aliases   []string       `json:"aliases,omitempty"`
	Sensitive bool           `json:"sensitive"`
	Group     string         `json:"group,omitempty"` // its heading in a form: Connection, Table, Format and so on
	Main      bool           `json:"main"`            // most jobs set it
	Doc       string         `json:"doc"`
	Example   string         `json:"example,omitempty"`
	Options   []PluginOption `json:"options,omitempty"`
	Rules     []string       `json:"rules,omitempty"` // on its nested options
}

// ConnectionTest is a job file with the block whose connection is tried.
type ConnectionTest struct {
	JobFile
	Kind   string `json:"kind"`             // source or sink
	Block  int    `json:"block"`            // which of the blocks of that kind, counted from 0
	Search string `json:"search,omitempty"` // lists only tables whose name contains it
}

// Connection is what a block of a job file connects to.
type Connection struct {
	System string   `json:"system"` // with its version
	TookMS int64    `json:"took_ms"`
	Tables []string `json:"tables"`           // tables, topics or files there
	More   bool     `json:"more"`             // there are more of them
	Option string   `json:"option,omitempty"` // the option that takes one of them
	// Identity names the cloud identities that the test has used.
	Identity string `json:"identity,omitempty"`
}
