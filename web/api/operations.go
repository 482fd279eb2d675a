package api

import (
	"strings"

	"seikan/db/query/format"
)

// The operations of access.
var (
	GetAccess      = Operation{Summary: "Tells who is signed in, and how to sign in.", Answer: Access{}, Do: (*API).access}
	SignInSession  = Operation{Summary: "Signs in: sets the session cookie.", Body: SignIn{}, Answer: Access{}, Do: (*API).signIn}
	SignOutSession = Operation{Summary: "Signs out.", Do: (*API).signOut}
	CheckSetup     = Operation{Summary: "Tells whether a one-time link is valid.", Query: []Parameter{{"token", "The token of the link."}},
		Answer: SetupLink{}, Do: (*API).checkSetup}
	CreateAdmin    = Operation{Summary: "Creates the first admin and signs in.", Body: FirstAdmin{}, Answer: Access{}, Do: (*API).createAdmin}
	ChangePassword = Operation{Summary: "Changes the password of the user who asks. Their other sessions end.", Body: PasswordChange{}, Do: (*API).changePassword}
	ListTokens     = Operation{Summary: "Lists API tokens: the user's own, or all of them for an admin.", Answer: []Token{}, Do: (*API).tokens}
	CreateToken    = Operation{Summary: "Creates an API token.", Body: NewToken{}, Answer: CreatedToken{}, Do: (*API).createToken}
	RevokeToken    = Operation{Summary: "Revokes an API token.", Do: (*API).revokeToken}
)

// The operations that show what runs.
var (
	GetOverview = Operation{Summary: "Shows what needs attention and how the cluster is doing.", Answer: Overview{}, Do: (*API).overview}
	GetMetrics  = Operation{Summary: "Shows the cluster over time: `source_rows_per_s`, `sink_rows_per_s` and `slots_used`.", Query: []Parameter{{"range", rangeDoc}},
		Answer: Series{}, Do: (*API).clusterMetrics}
	ListJobs = Operation{Summary: "Lists jobs, running and ended ones.", Query: append([]Parameter{
		{"state", "Jobs in this state."}, {"q", "Part of the name, of the ID or of a table."}, {"mode", "`BATCH` or `STREAMING`."},
		{"connector", "Jobs that read or write with this plugin."}, {"user", "Jobs of this user."},
		{"since", "Jobs that ran in the last time, such as `24h` or `7d`."},
		{"sort", "`status` (default), `name`, `started`, `rows` or `duration`; with `-` in front in descending order."}}, paging...),
		Answer: JobList{}, Do: (*API).jobs}
	GetJob     = Operation{Summary: "Shows a job.", Answer: JobDetails{}, Do: (*API).job}
	GetGraph   = Operation{Summary: "Shows a job's graph with the load of each vertex.", Answer: Graph{}, Do: (*API).graph}
	ListTables = Operation{Summary: "Lists the tables of a job.", Query: append([]Parameter{{"q", "Part of the name."},
		{"state", "Tables in this state: `waiting`, `copying`, `following`, `done`, `out_of_sync` or `failed`."}}, paging...), Answer: Tables{}, Do: (*API).jobTables}
	GetReport = Operation{Summary: "Shows the report of a run: its row counts, and where its targets differ from its sources. " +
		"Only operators and admins get the examples of differences, which may quote rows.",
		Query:  []Parameter{{"run", "Number of an earlier run of a job that was restored. Default: the current or last run."}},
		Answer: RunReport{}, Do: (*API).jobReport}
	GetJobMetrics = Operation{Summary: jobMetricsDoc, Query: []Parameter{{"range", rangeDoc}},
		Answer: Series{}, Do: (*API).jobMetrics}
	ListCheckpoints = Operation{Summary: "Lists the checkpoints of a job.", Query: paging, Answer: Checkpoints{}, Do: (*API).checkpoints}
	ListExceptions  = Operation{Summary: "Lists the errors of a job.", Answer: Exceptions{}, Do: (*API).exceptions}
	GetJobLogs      = Operation{Summary: "Shows a job's log lines of all nodes.", Query: logQuery, Answer: Logs{}, Do: (*API).jobLogs}
	GetJobConfig    = Operation{Summary: "Shows a job's file, secrets hidden, beside that of another run.",
		Query: []Parameter{{"compare", "ID of the job to compare with. Default: the run before."}}, Answer: JobConfig{}, Do: (*API).jobConfig}
	ListRuns       = Operation{Summary: "Lists the runs of a job.", Query: paging, Answer: Runs{}, Do: (*API).runs}
	ListNodes      = Operation{Summary: "Lists the nodes with their slots and the health of the cluster.", Answer: Nodes{}, Do: (*API).nodes}
	GetNode        = Operation{Summary: "Shows a node.", Answer: Node{}, Do: (*API).node}
	GetNodeMetrics = Operation{Summary: "Shows a node over time: `cpu_ratio`, `mem_used_bytes`, `disk_free_bytes` and `slots_used`.", Query: []Parameter{{"range", rangeDoc}}, Answer: Series{}, Do: (*API).nodeMetrics}
	GetNodeLogs    = Operation{Summary: "Shows a node's log.", Query: logQuery, Answer: Logs{}, Do: (*API).nodeLogs}
	GetNodeConfig  = Operation{Summary: "Shows a node's configuration, secrets hidden.", Answer: NodeConfig{}, Do: (*API).nodeConfig}
	ListEvents     = Operation{Summary: "Lists what happened and who did what.", Query: append([]Parameter{
		{"type", "`jobs`, `nodes`, `access`, `queries`, or `changes`: what users have done, except for starting runs, reading and signing in."},
		{"failures", "`once`: without the `task_failed` events in the five minutes before `job_failed` of their run."},
		{"since", "How far back, such as `1h`, `24h` or `30d`."},
		{"severity", "`warning`: problems only."}, {"q", "Part of the text, of a name or of an address."}}, paging...),
		Answer: Events{}, Do: (*API).events}
	SearchAll = Operation{Summary: "Searches jobs, nodes, tables, connectors with their options, and the manual.",
		Query: []Parameter{{"q", "What to search for. It may be a question."}, {"kind", "`manual`: only the manual, with more results."}}, Answer: Search{}, Do: (*API).search}
	GetStream = Operation{Summary: "Sends changes as server-sent events. Each event is named after its topic, and its data is what the topic's GET operation answers. An event named `ping`, whose data is the address of the node that sends, comes every 2 seconds.",
		Query: []Parameter{{"topics", "Separated by commas: `overview`, `jobs`, `nodes`, `job:ID`, `graph:ID`, `logs:ID`. Each takes the parameters of its operation, such as `jobs?state=running`, URL-encoded."},
			{"wording", "`en` or `zh`: messages as the console shows them, as with the header `Seikan-Wording` of other operations."}}, Do: (*API).stream, Long: true}
	GetOpenAPI = Operation{Summary: "This document.", Do: (*API).openAPI}
)

const jobMetricsDoc = "Shows a job over time: `source_rows_per_s`, `sink_rows_per_s`, `source_bytes_per_s`, `sink_bytes_per_s`, `lag_ms` and, of the " +
	"four busiest vertices, `busy_ratio.ID`, `backpressured_ratio.ID` and `queue_fill_ratio.ID`."

var logQuery = []Parameter{
	{"level", "Lowest level: `DEBUG`, `INFO`, `WARN` or `ERROR`."}, {"node", "Address of a node. Default: all."},
	{"q", "Part of the text, or a regular expression between slashes, such as `/time(d )?out/`."}, {"at", "Starts at this time (milliseconds since 1970). Default: the newest lines."},
	{cursor, "`next` of an answer for the lines after it, or `previous` for those before it. With `next`, the call waits up to 5 seconds for new lines."},
}

// The operations of SQL.
var (
	RunSQL = Operation{Summary: "Queries the history with SQL. The body may also be the statement alone, as text/plain.", Query: sqlQuery, Body: SQLQuery{}, Text: true,
		Answer: SQLResult{}, Types: sqlTypes, Do: (*API).runSQL, Long: true}
	GetSQL = Operation{Summary: "Queries the history with SQL, for programs that load an address, such as spreadsheets.",
		Query: append([]Parameter{{"sql", "The statement."}}, sqlQuery...), Answer: SQLResult{}, Types: sqlTypes, Do: (*API).getSQL, Long: true, Asks: true}
	GetSQLSchema     = Operation{Summary: "Describes the views that SQL can query, with sample queries.", Answer: SQLSchema{}, Do: (*API).sqlSchema}
	DownloadHistory  = Operation{Summary: "Downloads the history as an SQLite file.", Types: []string{"application/vnd.sqlite3"}, Do: (*API).downloadHistory, Long: true, Asks: true}
	ListSavedQueries = Operation{Summary: "Lists saved queries.", Answer: []SavedQuery{}, Do: (*API).savedQueries}
	SaveQuery        = Operation{Summary: "Saves a query for all analysts of the cluster.", Body: NewSavedQuery{}, Answer: SavedQuery{}, Do: (*API).saveQuery}
	DeleteSavedQuery = Operation{Summary: "Deletes a saved query.", Do: (*API).deleteSavedQuery}
)

var sqlQuery = []Parameter{
	{"format", "`json`, `objects` (JSON with an object for each row), `ndjson`, `csv`, `markdown`, `table`, `parquet` or `xlsx` (Excel). Default: what the `Accept` header names; else `csv` for GET and `json` for POST."},
	{"params", "Values of the parameters as JSON: an array for `?`, an object for `:name`."},
	{"max_rows", "Cuts the result off."},
	{"exact", "`true`: text in CSV stays as it is. Otherwise, text that spreadsheets would run as a formula has a `'` in front."},
	{"bom", "`true`: CSV begins with a byte order mark, which Excel needs to open a saved file with characters such as Chinese."},
}

// sqlTypes are the content types of results, besides JSON.
var sqlTypes = func() (types []string) {
	for _, f := range format.All {
		if kind, _, _ := strings.Cut(f.ContentType, ";"); kind != "application/json" {
			types = append(types, kind)
		}
	}
	return types
}()
