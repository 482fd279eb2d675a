package api

// SQLQuery is a query of the history. The views and their columns are in SQLSchema.
type SQLQuery struct {
	// SQL is one statement in SQLite's dialect or, after "SET dialect = postgres;", in that of the PostgreSQL port.
	SQL string `json:"sql"`
	// Params are the values of its parameters: an array for ?, an object for :name.
	Params any `json:"params,omitempty"`
	// Format of the answer: json (default), objects (JSON with an object for each row), ndjson, csv, markdown, table, parquet or xlsx.
	Format string `json:"format,omitempty"`
	// Exact leaves text in CSV as it is. Otherwise, text that spreadsheets would run as a formula has a ' in front.
	Exact bool `json:"exact,omitempty"`
	// BOM begins CSV with a byte order mark, which Excel needs to open a saved file with characters such as Chinese.
	BOM bool `json:"bom,omitempty"`
	// MaxRows cuts the result off. Default and highest value: the limit of the node.
	MaxRows int `json:"max_rows,omitempty"`
}

// SQLResult is the result of a query as JSON.
type SQLResult struct {
	Columns []SQLColumn `json:"columns"`
	// Rows have a value for each column: null, a number or text. Integers beyond ±(2^53-1) are text, because JavaScript would
	// change them; blobs are hexadecimal digits.
	Rows      [][]any `json:"rows"`
	Truncated bool    `json:"truncated"` // there are more rows, but a limit was reached
	TookMS    int64   `json:"took_ms"`
	AsOfMS    int64   `json:"as_of_ms"` // what happened later is not in the result
	AgeMS     int64   `json:"age_ms"`   // time since as_of_ms
}

// SQLColumn is a column of a result.
type SQLColumn struct {
	Name string `json:"name"`
	Type string `json:"type"` // text, integer, real or blob; empty if unknown
}

// SQLSchema describes what can be queried.
type SQLSchema struct {
	Version   int           `json:"version"` // of the views: version 1 only gains views and columns
	Views     []SQLView     `json:"views"`
	Questions []SQLQuestion `json:"questions"` // sample queries
	Groups    []SQLGroup    `json:"groups"`    // the order in which to present the views
}

// SQLGroup is the views on one subject.
type SQLGroup struct {
	ID    string   `json:"id"` // such as runs
	Views []string `json:"views"`
}

// SQLView is a view.
type SQLView struct {
	Name        string          `json:"name"`
	Description string          `json:"description"`
	Columns     []SQLViewColumn `json:"columns"`
}

// SQLViewColumn is a column of a view.
type SQLViewColumn struct {
	Name        string `json:"name"`
	Type        string `json:"type"` // text, integer or real
	Unit        string `json:"unit"` // such as ms, bytes or UTC; may be empty
	Description string `json:"description"`
}

// SQLQuestion is a sample query.
type SQLQuestion struct {
	ID    string `json:"id"`    // such as slowest_jobs
	Title string `json:"title"` // the question in English
	SQL   string `json:"sql"`
	// PostgresSQL is the same query in the dialect of the PostgreSQL port.
	PostgresSQL string `json:"postgres_sql,omitempty"`
}

// SavedQuery is a query that a user has saved. All analysts of the cluster see it.
type SavedQuery struct {
	ID        string `json:"id"`
	Name      string `json:"name"`
	SQL       string `json:"sql"`
	User      string `json:"user"` // who saved it
	UpdatedMS int64  `json:"updated_ms"`
	Own       bool   `json:"own"` // the user who asks may change and delete it
}

// NewSavedQuery is a query to save.
type NewSavedQuery struct {
	// ID of a saved query changes that one, which must be the user's own unless the user is an admin.
	ID   string `json:"id,omitempty"`
	Name string `json:"name"` // without an ID, a query of the same user with this name is replaced
	SQL  string `json:"sql"`
}
