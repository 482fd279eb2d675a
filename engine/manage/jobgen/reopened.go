package jobgen

// Reopened is a job file as Edit job shows it.
type Reopened struct {
	Job    *Guided `json:"job,omitempty"`    // absent if only the editor can change the file
	Reason string  `json:"reason,omitempty"` // why Job is absent
	// Locked lists the fields of Job, by their JSON names, that only the editor can change in this file. A field of the entries
	// of columns, such as cursor, is locked for all tables; target means that field, and not the connection.
	Locked []string `json:"locked,omitempty"`
	// Custom lists what the choices cannot express, in the order of the file. An edit keeps these parts as they are.
	Custom []CustomPart `json:"custom,omitempty"`
}

// CustomPart is a block, or some options of a block, that only the editor can change.
type CustomPart struct {
	Section    string `json:"section"`              // env, source, transform or sink
	Plugin     string `json:"plugin,omitempty"`     // absent for env
	Connection string `json:"connection,omitempty"` // of a second target
	// Options are the keys of the custom options. Without them, the part is a whole block: a transform or a second target.
	Options []string `json:"options,omitempty"`
	// Lines are the places of the part in the file, with the comments directly above.
	Lines []LineRange `json:"lines"`
	// Tables are those of Guided.Tables to which a transform applies.
	Tables []string `json:"tables,omitempty"`
	// Locks lists the fields of TableChoice, by their JSON names, that only the editor can change for Tables.
	Locks []string `json:"locks,omitempty"`
}

// LineRange is some lines of a job file. They count from 1.
type LineRange struct {
	First int `json:"first"`
	Last  int `json:"last"`
}
