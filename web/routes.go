// Package web has the HTTP handlers: the routes of the REST API and who may use them.
package web

import (
	"net/http"
	"net/url"
	"strings"

	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/rest"
)

// Route is an endpoint and its paths. routedoc.go describes each for the manual.
type Route struct {
	Method string
	// Name of an endpoint of SeaTunnel: V2 has it at <context-path>/<Name> and below, V1 at
	// /hazelcast/rest/maps/<Name> and wherever else a path begins like that.
	Name string
	// Path of every other endpoint, the same whatever the context path.
	Path   string
	V1, V2 bool
	Group  string // Hazelcast's endpoint group that V1 must have enabled; "" if none
	Deep   bool   // everything below Name or Path is one argument, slashes included
	Slow   bool   // may take longer than other requests
	Open   bool   // everyone may call it
	// Metrics are for Prometheus: hosts that may read nothing else may call it.
	Metrics bool
	// Role is the lowest role of a user that may call it. Whoever may call without a login needs none.
	Role  auth.Role
	Files bool // sends log files: those of nodes require an admin
	Do    func(*rest.API, *rest.Call) error
}

// Endpoint groups of Hazelcast (network.rest-api.endpoint-groups in hazelcast.yaml).
const (
	data        = "DATA"
	clusterRead = "CLUSTER_READ"
	healthCheck = "HEALTH_CHECK"
)

const get, post, put, del = http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete

// Routes are all endpoints. V1 uses the first one whose name the path begins with, so the order matters.
var Routes = []Route{
	{Method: get, Name: "running-jobs/summary", V2: true, Role: auth.Viewer, Do: (*rest.API).RunningSummary},
	{Method: get, Name: "running-jobs", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).RunningJobs},
	{Method: get, Name: "pending-jobs", V2: true, Role: auth.Viewer, Do: (*rest.API).PendingJobs},
	{Method: get, Name: "finished-jobs", V1: true, V2: true, Group: data, Slow: true, Role: auth.Viewer, Do: (*rest.API).FinishedJobs},
	{Method: get, Name: "running-job", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).JobInfo},
	{Method: get, Name: "job-info", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).JobInfo},
	{Method: get, Name: "system-monitoring-information", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).SystemMonitoring},
	{Method: get, Name: "running-threads", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).RunningThreads},
	{Method: get, Name: "overview", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).Overview},
	{Method: get, Name: "thread-dump", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).ThreadDump},
	{Method: get, Name: "get-all-log-name", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).LogNames},
	{Method: get, Name: "logs", V1: true, V2: true, Group: data, Deep: true, Slow: true, Role: auth.Viewer, Files: true, Do: (*rest.API).Logs},
	{Method: get, Name: "log", V1: true, V2: true, Group: data, Deep: true, Slow: true, Role: auth.Viewer, Files: true, Do: (*rest.API).Log},
	{Method: get, Name: "metrics/realtime/jobs", V2: true, Deep: true, Role: auth.Viewer, Do: (*rest.API).Realtime},
	{Method: get, Name: "jobs/checkpoints", V2: true, Deep: true, Role: auth.Viewer, Do: (*rest.API).Checkpoints},
	{Method: get, Name: "resource/workers", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).Workers},
	{Method: get, Name: "option-rules", V1: true, V2: true, Group: data, Role: auth.Viewer, Do: (*rest.API).OptionRules},
	{Method: get, Name: "http-service/status", V2: true, Role: auth.Viewer, Do: (*rest.API).HTTPStatus},

	{Method: post, Name: "submit-jobs", V1: true, V2: true, Group: data, Slow: true, Role: auth.Operator, Do: (*rest.API).SubmitJobs},
	{Method: post, Name: "submit-job/upload", V2: true, Role: auth.Operator, Do: (*rest.API).SubmitUpload},
	{Method: post, Name: "submit-job", V1: true, V2: true, Group: data, Role: auth.Operator, Do: (*rest.API).SubmitJob},
	{Method: post, Name: "stop-jobs", V1: true, V2: true, Group: data, Role: auth.Operator, Do: (*rest.API).StopJobs},
	{Method: post, Name: "stop-job", V1: true, V2: true, Group: data, Role: auth.Operator, Do: (*rest.API).StopJob},
	{Method: post, Name: "encrypt-config", V1: true, V2: true, Group: data, Role: auth.Operator, Do: (*rest.API).EncryptConfig},
	{Method: post, Name: "update-tags", V1: true, V2: true, Group: data, Role: auth.Admin, Do: (*rest.API).UpdateTags},

	{Method: get, Path: "/hazelcast/rest/instance/metrics", V1: true, Group: clusterRead, Role: auth.Viewer, Metrics: true, Do: (*rest.API).InstanceMetrics},
	{Method: get, Path: "/hazelcast/rest/instance/openmetrics", V1: true, Group: clusterRead, Role: auth.Viewer, Metrics: true, Do: (*rest.API).InstanceOpenMetrics},
	{Method: get, Path: "/hazelcast/health", V1: true, Group: healthCheck, Deep: true, Open: true, Do: (*rest.API).Health},

	{Method: get, Path: "/", V2: true, Role: auth.Viewer, Do: (*rest.API).Root},
	{Method: get, Path: "/metrics", V1: true, V2: true, Role: auth.Viewer, Metrics: true, Do: (*rest.API).Metrics},
	{Method: get, Path: "/openmetrics", V1: true, V2: true, Role: auth.Viewer, Metrics: true, Do: (*rest.API).OpenMetrics},
	{Method: get, Path: "/-/ready", V1: true, V2: true, Open: true, Do: (*rest.API).Readiness},
	{Method: get, Path: "/-/live", V1: true, V2: true, Open: true, Do: (*rest.API).Live},
}

// APIRoute is an endpoint of the console's API, on the HTTP port.
type APIRoute struct {
	Method string
	Path   string    // below APIPrefix; {name} is a parameter
	Role   auth.Role // lowest role that may call it; "": nobody has to be signed in
	Do     *api.Operation
}

// APIPrefix is the path of the console's API.
const APIPrefix = "/api/v1"

// CommandsPath precedes the methods that the command line calls with an API token.
const CommandsPath = APIPrefix + "/commands/"

// APIRoutes are all endpoints of the console's API.
var APIRoutes = []APIRoute{
	{get, "/openapi.json", "", &api.GetOpenAPI},
	{get, "/access", "", &api.GetAccess},
	{post, "/session", "", &api.SignInSession},
	{del, "/session", "", &api.SignOutSession},
	{get, "/setup", "", &api.CheckSetup},
	{post, "/setup", "", &api.CreateAdmin},
	{put, "/password", auth.Viewer, &api.ChangePassword},
	{get, "/tokens", auth.Viewer, &api.ListTokens},
	{post, "/tokens", auth.Viewer, &api.CreateToken},
	{del, "/tokens/{token}", auth.Viewer, &api.RevokeToken},

	{get, "/overview", auth.Viewer, &api.GetOverview},
	{get, "/metrics", auth.Viewer, &api.GetMetrics},
	{get, "/jobs", auth.Viewer, &api.ListJobs},
	{get, "/jobs/{job}", auth.Viewer, &api.GetJob},
	{get, "/jobs/{job}/graph", auth.Viewer, &api.GetGraph},
	{get, "/jobs/{job}/tables", auth.Viewer, &api.ListTables},
	{get, "/jobs/{job}/report", auth.Viewer, &api.GetReport},
	{get, "/jobs/{job}/report/summary", auth.Viewer, &api.GetReportSummary},
	{get, "/jobs/{job}/metrics", auth.Viewer, &api.GetJobMetrics},
	{get, "/jobs/{job}/checkpoints", auth.Viewer, &api.ListCheckpoints},
	{get, "/jobs/{job}/exceptions", auth.Viewer, &api.ListExceptions},
	{get, "/jobs/{job}/logs", auth.Viewer, &api.GetJobLogs},
	{get, "/jobs/{job}/config", auth.Viewer, &api.GetJobConfig},
	{get, "/jobs/{job}/runs", auth.Viewer, &api.ListRuns},
	{get, "/nodes", auth.Viewer, &api.ListNodes},
	{get, "/nodes/{node}", auth.Viewer, &api.GetNode},
	{get, "/nodes/{node}/metrics", auth.Viewer, &api.GetNodeMetrics},
	{get, "/nodes/{node}/logs", auth.Admin, &api.GetNodeLogs},
	{get, "/nodes/{node}/config", auth.Admin, &api.GetNodeConfig},
	{get, "/events", auth.Viewer, &api.ListEvents},
	{get, "/search", auth.Viewer, &api.SearchAll},
	{get, "/stream", auth.Viewer, &api.GetStream},

	{post, "/sql", auth.Analyst, &api.RunSQL},
	{get, "/sql", auth.Analyst, &api.GetSQL},
	{get, "/sql/schema", auth.Analyst, &api.GetSQLSchema},
	{get, "/sql/history.db", auth.Analyst, &api.DownloadHistory},
	{get, "/sql/queries", auth.Analyst, &api.ListSavedQueries},
	{post, "/sql/queries", auth.Analyst, &api.SaveQuery},
	{del, "/sql/queries/{query}", auth.Analyst, &api.DeleteSavedQuery},

	{get, "/job-summaries", auth.Viewer, &api.ListSummaries},
	{get, "/saved-jobs", auth.Viewer, &api.ListSavedJobs},
	{post, "/saved-jobs", auth.Operator, &api.SaveJob},
	{get, "/saved-jobs/{name}", auth.Viewer, &api.GetSavedJob},
	{del, "/saved-jobs/{name}", auth.Operator, &api.RemoveSavedJob},
	{get, "/saved-jobs/{name}/holdings", auth.Operator, &api.GetHoldings},
	{get, "/cleanups", auth.Viewer, &api.ListCleanups},
	{del, "/cleanups/{cleanup}", auth.Operator, &api.DismissCleanup},
	{post, "/saved-jobs/{name}/actions", auth.Operator, &api.ActOnSavedJob},
	{post, "/saved-jobs/{name}/backfill", auth.Operator, &api.BackfillSavedJob},
	{post, "/saved-job-actions", auth.Operator, &api.ActOnSavedJobs},
	{get, "/next-starts", auth.Viewer, &api.PreviewSchedule},
	{get, "/connection-types", auth.Viewer, &api.ListConnectionTypes},
	{get, "/connections", auth.Viewer, &api.ListConnections},
	{post, "/connections", auth.Admin, &api.SaveConnection},
	{del, "/connections/{name}", auth.Admin, &api.RemoveConnection},
	{post, "/connections/{name}/test", auth.Operator, &api.TestSavedConnection},
	{get, "/connections/{name}/catalog", auth.Operator, &api.GetCatalog},
	{post, "/editor/sample", auth.Operator, &api.SampleTable},
	{post, "/editor/draft", auth.Operator, &api.DraftJob},
	{post, "/editor/choices", auth.Operator, &api.ReadChoices},
	{post, "/uploads", auth.Operator, &api.UploadFile},
	{post, "/uploads/sample", auth.Operator, &api.SampleUpload},
	{post, "/editor/readiness", auth.Operator, &api.CheckReadiness},
	{post, "/jobs/{job}/rejected", auth.Operator, &api.ActOnRejected},
	{get, "/tables", auth.Viewer, &api.ListLineage},
	{get, "/alerts", auth.Viewer, &api.GetAlerts},
	{post, "/alerts/channels", auth.Admin, &api.SaveChannel},
	{del, "/alerts/channels/{name}", auth.Admin, &api.RemoveChannel},
	{post, "/alerts/test", auth.Admin, &api.TestChannel},
	{post, "/alerts/rules", auth.Operator, &api.SaveRule},
	{del, "/alerts/rules/{name}", auth.Operator, &api.RemoveRule},

	{get, "/plugins", auth.Viewer, &api.ListPlugins},
	{get, "/templates", auth.Viewer, &api.ListTemplates},
	{get, "/functions", auth.Viewer, &api.ListFunctions},
	{get, "/manual", auth.Viewer, &api.ListManual},
	{get, "/manual/{page}", auth.Viewer, &api.GetManual},
	{get, "/manual/pictures/{picture}", auth.Viewer, &api.GetPicture},
	{post, "/editor/check", auth.Operator, &api.CheckJobFile},
	{post, "/editor/preview", auth.Operator, &api.PreviewJob},
	{post, "/editor/connection", auth.Operator, &api.TestConnection},
	{post, "/runs", auth.Operator, &api.StartRun},
	{get, "/jobs/{job}/outcome", auth.Viewer, &api.AwaitRun},
	{post, "/jobs", auth.Operator, &api.SubmitJob},
	{get, "/jobs/{job}/effect", auth.Operator, &api.GetEffect},
	{post, "/jobs/{job}/actions", auth.Operator, &api.ActOnJob},
	{get, "/jobs/{job}/comparisons", auth.Viewer, &api.ListComparisons},
	{post, "/jobs/{job}/comparisons", auth.Operator, &api.CompareJob},
	{del, "/jobs/{job}/cursors", auth.Operator, &api.ResetCursors},
	{get, "/jobs/{job}/cursors", auth.Operator, &api.ListCursors},
	{post, "/jobs/{job}/cursors/resets", auth.Operator, &api.ResetCursor},
	{post, "/jobs/{job}/resyncs", auth.Operator, &api.ResyncTable},
	{get, "/jobs/{job}/cutover", auth.Viewer, &api.GetCutover},
	{post, "/jobs/{job}/cutover", auth.Operator, &api.CutOverJob},
	{get, "/jobs/{job}/cutover/plan", auth.Operator, &api.PlanCutover},
	{post, "/jobs/{job}/report/acceptances", auth.Operator, &api.AcceptDifference},
	{get, "/jobs/{job}/schema-changes", auth.Viewer, &api.GetSchemaChanges},
	{post, "/jobs/{job}/schema-changes", auth.Operator, &api.DecideSchemaChanges},

	{get, "/users", auth.Admin, &api.ListUsers},
	{post, "/users", auth.Admin, &api.AddUser},
	{put, "/users/{user}/role", auth.Admin, &api.ChangeRole},
	{put, "/users/{user}/groups", auth.Admin, &api.ChangeGroups},
	{post, "/users/{user}/link", auth.Admin, &api.InviteUser},
	{post, "/users/{user}/reset", auth.Admin, &api.ResetUser},
	{del, "/users/{user}", auth.Admin, &api.RemoveUser},
	{get, "/nodes/{node}/effect", auth.Admin, &api.GetNodeEffect},
	{get, "/join-tokens", auth.Admin, &api.ListJoinTokens},
	{post, "/join-tokens", auth.Admin, &api.CreateJoinToken},
	{del, "/join-tokens/{token}", auth.Admin, &api.RevokeJoinToken},
	{post, "/nodes/{node}/actions", auth.Admin, &api.ActOnNode},
	{put, "/nodes/{node}/tags", auth.Admin, &api.ChangeNodeTags},
}

// at reports whether path is the Path of r or, if r is Deep, below it, and returns what follows.
func (r *Route) at(path string) (arg string, ok bool) {
	if r.Path == "" || path == r.Path {
		return "", r.Path != ""
	}
	arg, ok = strings.CutPrefix(path, r.Path+"/")
	return arg, ok && r.Deep
}

// matchV1 finds the route of a path by the rules of V1; nil if none matches. raw is the path as sent, not decoded.
func matchV1(method, raw string) (route *Route, arg string) {
	if method == http.MethodHead {
		method = get
	}
	for i := range Routes {
		r := &Routes[i]
		if !r.V1 || r.Method != method {
			continue
		}
		if arg, ok := r.at(raw); ok {
			return r, decoded(arg)
		}
		if r.Name == "" || !strings.HasPrefix(raw, rest.V1Prefix+"/"+r.Name) {
			continue
		}
		_, arg, _ := strings.Cut(strings.TrimPrefix(raw, rest.V1Prefix+"/"), "/")
		if !r.Deep {
			arg, _, _ = strings.Cut(arg, "/")
		}
		return r, decoded(arg)
	}
	return nil, ""
}

func decoded(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}
