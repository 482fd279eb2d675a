package web

// Doc describes a route in the manual's page on the REST API. The route itself says who may ask, and where.
type Doc struct {
	Summary string
	Arg     string // what may follow the path, such as "[/STATE]"
	Query   []Param
	Body    []Param
	Params  []Param // of the object params in the body
	Answer  string
	Status  []Status // besides those that every route has
}

// Param is a parameter of a query or a field of a body.
type Param struct{ Name, Doc string }

// Status is a status code and when it is sent.
type Status struct {
	Code int
	When string
}

// Doc returns the description of a route, with an empty Summary if it has none.
func (r *Route) Doc() Doc { return docs[r.Name+r.Path] }

// Parameters of submit-job, in the query, and of submit-jobs, in the object params of each job.
var submitParams = []Param{
	{"jobId", "The job's ID, a whole number from 1. Without it the job gets a new one."},
	{"jobName", "Default: `job.name` of `env`, else `SeaTunnel_Job`."},
	{"isStartWithSavePoint", "`true` restores job `jobId` from its newest checkpoint or savepoint."},
	{"restoreSourceJobId", "Restores this job under its own ID, from its newest checkpoint or savepoint. An unknown job is an error."},
	{"restoreMode", "`SAVEPOINT` and `CHECKPOINT` both restore `restoreSourceJobId`, or else `jobId`. `NONE` disables `restoreSourceJobId`."},
	{fromCheckpoint, "With `isStartWithSavePoint=true`: the number of the checkpoint to restore instead of the newest."},
	{noRepeat, "With `isStartWithSavePoint=true`: `true` rejects the request if rows would be written a second time."},
}

// Extensions of SeaTunnel's API.
const (
	fromCheckpoint = "startFromCheckpoint"
	noRepeat       = "noRepeat"
)

// Parameters of SeaTunnel's newer web UI for lists of jobs.
var pageQuery = []Param{
	{"page", "From 1: sends this page."},
	{"rows", "With `page`: jobs on a page, at most 1000. Default: 10."},
}

const pageAnswer = "With `page`, the newest jobs come first, and the list is in `data`, beside the `total` number of jobs."

var (
	noPage   = Status{400, "`page` or `rows` is invalid, or there is no such page."}
	stopBody = []Param{
		{"jobId", "The job's ID."},
		{"isStopWithSavePoint", "`true` stops the job with a savepoint, from which it can be restored. Default: cancel it."},
	}
	noLogs    = Status{404, "This node writes no log files."}
	invalidID = Status{400, "The ID is missing or not a number."}
	wrongBody = Status{400, "The body is empty or not valid JSON."}
	wrongStop = Status{400, "The body is empty or not valid JSON, or `jobId` is missing or not a number."}
	stateFull = Status{507, "The state database has reached `seatunnel.seikan.state.max-bytes`. See [when the state is full](../monitoring.md#when-the-state-is-full)."}
)

// docs describes every route, by its Name or Path. A route that is missing here fails a test.
var docs = map[string]Doc{
	"running-jobs": {Summary: "Lists the jobs that have not ended.", Query: pageQuery,
		Answer: "A list of jobs as `job-info` shows them, without `diagnostics`. " + pageAnswer, Status: []Status{noPage}},
	"running-jobs/summary": {Summary: "Lists the jobs that have not ended, the newest first, without their graphs and metrics.",
		Query:  append([]Param{{"full", "`true` sends the jobs as `running-jobs` does."}}, pageQuery...),
		Answer: "A list of `jobId`, `jobName`, `jobStatus` and `createTime`. " + pageAnswer, Status: []Status{noPage}},
	"pending-jobs": {Summary: "Lists the jobs that wait, the oldest first, with the reasons and the slots of the workers.",
		Query: []Param{
			{"jobId", "Only this job."},
			{"limit", "At most this many jobs, from 1. It has no effect with `jobId`."},
			{"pretty", "`true` indents the answer, and has times as text instead of milliseconds."}},
		Answer: "`queueSummary`, `clusterSnapshot` and `pendingJobs`. A job's `failureMessage` says what it waits for, and its `enqueueTimestamp` is " +
			"the time of its submission. A task group is a slot. A job gets all its slots at once, so none is allocated. There is no `checkCount`.",
		Status: []Status{{400, "`jobId` or `limit` is not valid."}}},
	"finished-jobs": {Summary: "Lists the jobs that have ended, in the order in which they ended.", Arg: "[/STATE]",
		Query: append([]Param{
			{"limit", "1 to 1000: sends one page. The `Link` header of the answer has the URL of the next one."},
			{"after", "ID of the job after which the page starts."},
		}, pageQuery...),
		Answer: "A list of jobs as `job-info` shows them. STATE selects `FINISHED`, `CANCELED`, `FAILED`, `SAVEPOINT_DONE` or `UNKNOWABLE`. " + pageAnswer,
		Status: []Status{{400, "STATE, `limit`, `after`, `page` or `rows` is invalid, or there is no such page."}}},
	"running-job": {Summary: "The same as `job-info`.", Arg: "/ID", Answer: "See `job-info`.", Status: []Status{invalidID}},
	"job-info": {Summary: "Shows a job, running or ended.", Arg: "/ID",
		Answer: "`jobId`, `jobName`, `jobStatus`, `createTime`, `startTime`, `jobDag` (the pipelines and their tables) and `metrics` (rows and bytes, in all and per table); " +
			"for an ended job also `finishTime` and `errorMsg`, for a running one `diagnostics` (when it reached each state, and the restarts of its pipelines). " +
			"For an unknown ID just `jobId` and `found`: `false`.",
		Status: []Status{invalidID}},
	"system-monitoring-information": {Summary: "Shows load, memory and connections of each node.",
		Answer: "A list with one object for each node, all values as text. A node that does not respond has only `host`, `port` and `isMaster`."},
	"running-threads": {Summary: "Lists the goroutines of this node.", Answer: "A list of `threadName` and `classLoader`, which is the Go package."},
	"overview": {Summary: "Shows the version, slots, workers and numbers of jobs of the cluster.",
		Query:  []Param{{"TAG=VALUE", "Counts only workers with this tag. Can be repeated."}},
		Answer: "`projectVersion`, `gitCommitAbbrev`, `totalSlot`, `unassignedSlot`, `workers`, `runningJobs`, `finishedJobs`, `failedJobs`, `cancelledJobs`, `pendingJobs`, all as text. `runningJobs` includes `pendingJobs`."},
	"thread-dump": {Summary: "Shows the stacks of all goroutines of this node.",
		Answer: "A list of `threadName`, `threadId`, `threadState` and `stackTrace`."},
	"get-all-log-name": {Summary: "Lists the names of the log files of this node.", Answer: "A list of names.", Status: []Status{noLogs}},
	"logs": {Summary: "Lists the log files of all nodes, or shows one of this node.", Arg: "[/ID or /FILE.log]",
		Query:  []Param{{"format", "`json` for a list of `node`, `logLink` and `logName`. Default: a web page with links."}},
		Answer: "With a job's ID, only the files with its lines. With the name of a file, its text; a `Range` header selects a part.",
		Status: []Status{{400, "This node has no such file."}, noLogs}},
	"log": {Summary: "Lists the log files of this node as a web page, or shows one.", Arg: "[/FILE.log]",
		Answer: "With the name of a file, its text; a `Range` header selects a part.",
		Status: []Status{{400, "This node has no such file."}, noLogs}},
	"metrics/realtime/jobs": {Summary: "Shows what the vertices of a running job spend their time on, or how full the queues before its sinks are, in intervals of 5 seconds.",
		Arg: "/ID/PART", Query: []Param{{"windowMs", "How far back, up to 10 minutes. Default: 3 minutes."}},
		Answer: "PART is `vertices` or `edges`. `bucketMs`, `fromMs`, `toMs`, and the vertices or edges with their `points`. `sinkWriteNs` includes the time for checkpoints. " +
			"`{}` for a job that has ended or is unknown.",
		Status: []Status{invalidID}},
	"jobs/checkpoints": {Summary: "Shows the checkpoints of a job, or their history alone.", Arg: "[/history]/ID",
		Query: []Param{{"pipelineId", "History: only this pipeline."}, {"status", "History: only `COMPLETED` or `FAILED`."}, {"limit", "History: how many, newest first. Default: 20."}},
		Answer: "`pipelines`, each with `counts`, the latest checkpoints, `inProgress` and `history`. The history has the checkpoints that are still recorded: " +
			"completed ones that can be restored, and the newest 20 that failed. " +
			"While a pipeline is idle, `latestCompleted` has the present time, and the counts stay the same.",
		Status: []Status{{400, "The ID or a parameter is invalid."}}},
	"resource/workers": {Summary: "Lists the nodes that run tasks, with their slots, jobs and load.",
		Answer: "`available` (`false` while the cluster has no master), `collectedAt` and `workers`."},
	"option-rules": {Summary: "Describes the options of a plugin, for programs that generate forms.",
		Query:  []Param{{"type", "`source`, `transform` or `sink`."}, {"plugin", "Its name, ignoring case."}},
		Answer: "`engineType`, `pluginType`, `pluginName` and `optionRule`.",
		Status: []Status{{400, "`type` or `plugin` is missing or invalid."}, {404, "There is no such plugin."}}},
	"http-service/status": {Summary: "Shows how this node serves HTTP.",
		Answer: "Whether HTTP, HTTPS, client certificates and a dynamic port are on, the ports, and `contextPath`."},

	"submit-job": {Summary: "Submits a job. The body is the job file.",
		Query: append([]Param{{"format", "Language of the body: `json` (default), `hocon` or `sql`. The content types `application/hocon` and `application/sql` do the same."}}, submitParams...),
		Answer: "`jobId` and `jobName`, once the job is planned. The job is durable: it survives the failure of this node. " +
			"If `jobId` is that of a running job, nothing is submitted and the answer is the same.",
		Status: []Status{{400, "A parameter is invalid, the body is empty or not valid JSON, or a HOCON or SQL job is invalid."},
			{500, "A JSON job is invalid, as in SeaTunnel; the message gives the position. Or `jobId` belongs to a job that ended, and it is not restored."}, stateFull}},
	"submit-job/upload": {Summary: "Submits a job file that a form uploads: `curl -F config_file=@orders.conf`.",
		Query: submitParams,
		Body: []Param{{"config_file", "The file. Its name says which language it is in: `.json`, `.conf` and `.config` (HOCON) or `.sql`. " +
			"The file is not stored, and it cannot include others."}},
		Answer: "As for `submit-job`.",
		Status: []Status{{400, "A parameter is invalid, the form has no `config_file`, its name has another extension, or the file is invalid."},
			{500, "As for `submit-job`."}, stateFull}},
	"submit-jobs": {Summary: "Submits several jobs, one after another. The body is a list of JSON job files, each with an additional object `params`, which may be empty.",
		Params: submitParams,
		Answer: "A list of `jobId` and `jobName`. The first job that fails ends the request, and its error is the answer; the jobs before it stay submitted.",
		Status: []Status{{400, "The body is not a list, or a job has no `params`."}, {500, "As for `submit-job`."}, stateFull}},
	"stop-job": {Summary: "Cancels a job or stops it with a savepoint.", Body: stopBody,
		Answer: "`jobId`, before the job has ended. Canceling a job that is not running changes nothing and is not an error.",
		Status: []Status{wrongStop, {500, "A savepoint of a job that is not running."}}},
	"stop-jobs": {Summary: "Stops several jobs. The body is a list of the objects that `stop-job` takes; here `jobId` must be a JSON number.", Body: stopBody,
		Answer: "A list of `jobId`, as numbers. The whole list is checked before the first job is stopped.",
		Status: []Status{wrongBody, {500, "A `jobId` is not a number, or a savepoint of a job that is not running."}}},
	"encrypt-config": {Summary: "Encrypts the secrets of a job file in JSON as its `shade.identifier` says. Nothing is submitted.",
		Answer: "The job file with encrypted [secrets](../connections.md#encrypt-the-passwords-in-a-job-file).",
		Status: []Status{wrongBody, {500, "The job file is invalid."}}},
	"update-tags": {Summary: "Replaces all tags of this node until it restarts. Jobs select nodes by tags with `tag_filter`.",
		Body:   []Param{{"TAG", "The value of the tag. `{}` removes all tags."}},
		Answer: "`status`: `success`.",
		Status: []Status{{400, "The body is not a JSON object of strings."}}},

	"/hazelcast/rest/instance/metrics": {Summary: "SeaTunnel's metrics for Prometheus. Empty unless `seatunnel.engine.telemetry.metric.enabled` is on.",
		Answer: "Prometheus text format."},
	"/hazelcast/rest/instance/openmetrics": {Summary: "The same in OpenMetrics format.", Answer: "OpenMetrics text format."},
	"/hazelcast/health": {Summary: "Hazelcast's health check.", Arg: "[/PART]",
		Answer: "`nodeState`, `clusterState`, `clusterSafe`, `migrationQueueSize`, `clusterSize`. PART is `ready` or one of them: `node-state`, `cluster-state`, `cluster-safe`, `migration-queue-size`, `cluster-size`.",
		Status: []Status{{404, "Unknown PART."}, {503, "For `ready` and `cluster-safe`: this node is not ready."}}},

	"/": {Summary: "Redirects browsers to the web console. Other clients get the version and the name of the cluster.", Answer: "Text."},
	"/metrics": {Summary: "All metrics, SeaTunnel's and Seikan's. See [monitoring](../monitoring.md#metrics).",
		Answer: "Prometheus text format, or OpenMetrics if the client asks for it."},
	"/openmetrics": {Summary: "The same in OpenMetrics format.", Answer: "OpenMetrics text format."},
	"/-/ready": {Summary: "Says whether this node accepts jobs, for load balancers.", Answer: "`ready`",
		Status: []Status{{503, "It does not; the text says why. With `?drained=ok`, a drain alone is no reason."}}},
	"/-/live": {Summary: "Says that the process responds.", Answer: "`live`"},
}
