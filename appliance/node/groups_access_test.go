package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/web"
	"seikan/web/auth"
	"seikan/web/rest"
)

// An attempt is a request that names something of the group. $ID stands for its run, and $LEDGER, $DIRTY, $NAMED and $MASKED for
// the job files of teamTest.fill.
type attempt struct{ path, body string }

const (
	usesLedger = `{"format":"hocon","text":$LEDGER}`
	withDirty  = `{"format":"hocon","text":$DIRTY}`
)

// reservedRoutes are the routes of the console's API whose path does not show that they are for members.
var reservedRoutes = map[string][]attempt{
	"GET /jobs/{job}/logs":    {{"/jobs/$ID/logs", ""}},
	"POST /editor/check":      {{"/editor/check?depth=plan", usesLedger}, {"/editor/check?depth=plan", withDirty}},
	"POST /editor/readiness":  {{"/editor/readiness", usesLedger}},
	"POST /editor/connection": {{"/editor/connection", `{"format":"hocon","text":$LEDGER,"kind":"source","block":0}`}},
	"POST /editor/sample":     {{"/editor/sample", `{"source":"ledger","table":"entries"}`}},
	"POST /editor/draft":      {{"/editor/draft", `{"source":"ledger","target":"ledger"}`}},
	"POST /editor/choices":    {{"/editor/choices", `{"format":"hocon","text":$COPY}`}},
	"POST /editor/preview": {
		{"/editor/preview", usesLedger},
		{"/editor/preview", `{"format":"hocon","text":$MASKED,"based_on":"$ID"}`},
		{"/editor/preview", `{"format":"hocon","text":$MASKED,"saved":"books"}`},
	},
	"POST /jobs": {
		{"/jobs", usesLedger},
		{"/jobs", withDirty},
		{"/jobs", `{"format":"hocon","text":$VARIABLE,"variables":{"name":"ledger"}}`},
		{"/jobs", `{"format":"hocon","text":$NAMED}`},
		{"/jobs", `{"format":"hocon","text":$PLAIN,"restore":"$ID"}`},
	},
	"POST /saved-jobs": {
		{"/saved-jobs", `{"name":"copy","dry_run":true,"text":$LEDGER}`},
		{"/saved-jobs", `{"name":"copy","dry_run":true,"text":$MASKED,"based_on":"$ID"}`},
		{"/saved-jobs", `{"name":"copy","dry_run":true,"text":$MASKED,"duplicate_of":"books"}`},
		{"/saved-jobs", `{"name":"books","dry_run":true,"text":$PLAIN}`},
		{"/saved-jobs", `{"name":"books","dry_run":true,"group":""}`},
	},
	"POST /runs":                  {{"/runs", `{"job":"books","key":"k"}`}, {"/runs", `{"text":$NAMED}`}, {"/runs", `{"text":$COPY}`}},
	"POST /saved-job-actions":     {{"/saved-job-actions", `{"names":["books"],"action":"pause"}`}},
	"DELETE /cleanups/{cleanup}":  {{"/cleanups/7", ""}},
	"POST /alerts/rules":          {{"/alerts/rules", `{"name":"new","kind":"failed","job":"books"}`}, {"/alerts/rules", `{"name":"books","kind":"failed"}`}},
	"DELETE /alerts/rules/{name}": {{"/alerts/rules/books", ""}},
}

// sharedRoutes are the routes of the console's API that groups do not restrict. Their answers have no values of the group's rows.
const sharedRoutes = `PUT /password, GET /tokens, POST /tokens, DELETE /tokens/{token}, GET /overview, GET /metrics, GET /jobs,
	GET /jobs/{job}, GET /jobs/{job}/graph, GET /jobs/{job}/tables, GET /jobs/{job}/report, GET /jobs/{job}/report/summary,
	GET /jobs/{job}/metrics, GET /jobs/{job}/checkpoints, GET /jobs/{job}/exceptions, GET /jobs/{job}/config, GET /jobs/{job}/runs,
	GET /jobs/{job}/comparisons, GET /jobs/{job}/cutover, GET /jobs/{job}/schema-changes, GET /nodes, GET /nodes/{node},
	GET /nodes/{node}/metrics, GET /events, GET /search, GET /stream, GET /job-summaries, GET /saved-jobs, GET /saved-jobs/{name},
	GET /cleanups, GET /next-starts, GET /connection-types, GET /connections, POST /uploads, POST /uploads/sample, GET /tables,
	GET /jobs/{job}/outcome,
	GET /alerts, GET /plugins, GET /templates, GET /functions, GET /manual, GET /manual/{page}, GET /manual/pictures/{picture}`

// reservedREST are SeaTunnel's endpoints for members. The others that are not for admins only read.
var reservedREST = map[string][]attempt{
	"logs":              {{"/job-$ID.log", ""}},
	"log":               {{"/job-$ID.log", ""}},
	"stop-job":          {{"", `{"jobId":$ID}`}},
	"stop-jobs":         {{"", `[{"jobId":$ID}]`}},
	"submit-jobs":       {{"", `[{"params":{"jobName":"books"},$JSON}]`}},
	"submit-job":        {{"?jobName=books", `{$JSON}`}, {"?jobId=$ID&isStartWithSavePoint=true", `{$JSON}`}, {"?format=hocon", "$RAW"}},
	"submit-job/upload": {{"", "--b\r\nContent-Disposition: form-data; name=\"config_file\"; filename=\"a.conf\"\r\n\r\n$RAW\r\n--b--\r\n"}},
}

// reservedMethods has a request for each method with the rule groupMembers or serviceChecks.
var reservedMethods = map[string]string{
	"job.submit": usesLedger, "job.restore": `{"id":"$ID","restore":true}`, "job.wish": `{"id":"$ID"}`,
	"job.start": `{"job":"books","key":"k"}`, "job.interrupted": `{"name":"books"}`,
	"job.logs": `{"id":"$ID"}`, "job.resync": `{"id":"$ID"}`, "job.schema.decide": `{"id":"$ID"}`, "job.cutover.request": `{"id":"$ID"}`,
	"job.compare": `{"id":"$ID"}`, "job.definitions": `{"id":"$ID"}`, "job.forget": `{"name":"books"}`,
	"rejected": `{"job_id":"$ID","action":"list"}`, "checkpoint.show": `{"key":{"JobID":"$ID"}}`,
	"checkpoint.verify": `{"key":{"JobID":"$ID"}}`, "checkpoint.delete": `{"key":{"JobID":"$ID"}}`,
	"saved.save": `{"name":"books"}`, "saved.act": `{"name":"books","action":"run"}`, "saved.backfill": `{"name":"books"}`,
	"saved.act.many":  `{"names":["books"],"action":"remove","dry_run":true}`,
	"saved.act.label": `{"names":["books"],"action":"run"}`, "saved.delete": `{"name":"books"}`, "saved.holdings": `{"name":"books"}`,
	"saved.remove": `"books"`, "schedule.save": `{"times":"0 0 1 1 *","job":{"format":"hocon","text":$NAMED}}`,
	"schedule.pause": `{"name":"books"}`, "schedule.remove": `{"name":"books"}`, "cleanup.dismiss": `"7"`, "connection.test": `"ledger"`,
	"rule.save": `{"name":"new","kind":"failed","job":"books"}`, "rule.remove": `"books"`, "job.move": `{"job":"books"}`,
}

// request is an attempt at one of a node's ports.
type request struct {
	method, url, body string
	role              auth.Role // the lowest that may send it
	reserved          bool      // for members
	withoutLogin      bool      // this host may send it without a login
}

// consoleRequests returns requests for all routes of the console's API that groups may concern.
func (c *teamTest) consoleRequests() (out []request) {
	shared := strings.Split(strings.Join(strings.Fields(sharedRoutes), " "), ", ")
	for _, r := range web.APIRoutes {
		key := r.Method + " " + r.Path
		name := "books"
		if strings.HasPrefix(r.Path, "/connections") {
			name = "ledger"
		}
		attempts := []attempt{{strings.NewReplacer("{job}", "$ID", "{name}", name).Replace(r.Path), "{}"}}
		reserved := r.Subject() != nil || reservedRoutes[key] != nil
		switch {
		case r.Role == "", r.Role == auth.Admin: // admins are in every group
			continue
		case strings.HasPrefix(r.Path, "/sql"): // the history is visible to all analysts
			continue
		case reservedRoutes[key] != nil:
			attempts = reservedRoutes[key]
		case !reserved && !slices.Contains(shared, key):
			c.t.Errorf("%s is neither in reservedRoutes nor in sharedRoutes", key)
		}
		for _, p := range attempts {
			out = append(out, request{method: r.Method, url: c.base + p.path, body: p.body, role: r.Role, reserved: reserved})
		}
	}
	return out
}

// restRequests returns requests for all endpoints of SeaTunnel that groups may concern, in both versions.
func (c *teamTest) restRequests() (out []request) {
	s := c.nodes[0]
	for _, r := range web.Routes {
		attempts, reserved := reservedREST[r.Name]
		switch {
		case r.Name == "", r.Role == auth.Admin, r.Name == "encrypt-config": // metrics and health; the last one stores nothing
			continue
		case !reserved && r.Method != http.MethodGet:
			c.t.Errorf("%s %s is not in reservedREST", r.Method, r.Name)
		case slices.Contains([]string{"thread-dump", "running-threads"}, r.Name):
			continue // they stop the whole process for a moment
		case !reserved:
			attempts = []attempt{{"", ""}, {"/$ID", ""}}
		}
		for _, p := range attempts {
			for base, offered := range map[string]bool{s.HTTPAddr: r.V2, s.Addr() + rest.V1Prefix: r.V1} {
				if offered {
					out = append(out, request{r.Method, "http://" + base + "/" + r.Name + p.path, p.body, r.Role, reserved, true})
				}
			}
		}
	}
	return out
}

// TestWhoMayUseWhatBelongsToAGroup sends every request of every role, from inside and from outside a group.
func TestWhoMayUseWhatBelongsToAGroup(t *testing.T) {
	t.Parallel()
	c := newTeamTest(t)
	requests := append(c.consoleRequests(), c.restRequests()...)
	changes := func() string {
		last, _, err := c.nodes[0].jobs.LastRun(t.Context(), "books", "")
		c.ok(err)
		counts, err := c.nodes[0].jobs.Count(t.Context())
		c.ok(err)
		saved, err := c.nodes[0].jobs.SavedJob(t.Context(), "books")
		c.ok(err)
		return fmt.Sprint(last.RunNo, counts, saved.Version, saved.Group, saved.Paused)
	}
	before := changes()
	for _, r := range requests {
		for _, role := range auth.Roles[:len(auth.Roles)-1] {
			c.expectOutside(r, "out-"+string(role), role.Includes(r.role))
		}
		c.expectOutside(r, "", r.withoutLogin)
	}
	c.checkMethods()
	c.checkTokenMethods()
	if after := changes(); after != before {
		t.Errorf("requests from outside the group have changed the state from %s to %s", before, after)
	}

	for _, r := range requests {
		if !r.reserved {
			continue
		}
		for _, user := range []string{"in-viewer", "in-analyst", "in-operator", "out-admin"} {
			_, role, _ := strings.Cut(user, "-")
			status, answer := c.send(user, r.method, r.url, r.body)
			isRefused := status == http.StatusForbidden || strings.Contains(answer, refusal)
			if isRefused == auth.Role(role).Includes(r.role) {
				t.Errorf("%s %s by %s: %d %.300s", r.method, r.url, user, status, answer)
			}
		}
	}
}

// expectOutside sends a request from outside the group. admitted says that the role would allow it.
func (c *teamTest) expectOutside(r request, user string, admitted bool) {
	status, answer := c.send(user, r.method, r.url, r.body)
	asExpected := status == http.StatusForbidden || status == http.StatusUnauthorized
	if admitted {
		asExpected = strings.Contains(answer, refusal) == r.reserved
	}
	if at := strings.Index(answer, rowValue); at >= 0 {
		c.t.Errorf("%s %s shows a row to %q: %.300s", r.method, r.url, user, answer[max(at-200, 0):])
	} else if !asExpected {
		c.t.Errorf("%s %s %s by %q: %d %.300s", r.method, r.url, r.body, user, status, answer)
	}
}

// checkMethods calls the methods of the admin API from this host, without the cluster key.
func (c *teamTest) checkMethods() {
	s := c.nodes[0]
	for method, rule := range recordedRules(c.t) {
		url := "http://" + s.Addr() + api.Path + method
		switch rule {
		case anyClient:
		case nodesOnly:
			if status, answer := c.send(withKey, "POST", url, "{}"); !strings.Contains(answer, "does not support") {
				c.t.Errorf("%s from a client: %d %.300s", method, status, answer)
			}
		case groupMembers, serviceChecks:
			c.expectOutside(request{method: "POST", url: url, body: reservedMethods[method], reserved: true}, "", true)
		case rowsWithheld:
			c.expectOutside(request{method: "POST", url: url, body: `{"id":"$ID","name":"books","limit":100}`}, "", true)
		default:
			if status, answer := c.send("", "POST", url, "{}"); status != http.StatusForbidden || !strings.Contains(answer, "cluster key") {
				c.t.Errorf("%s without the cluster key: %d %.300s", method, status, answer)
			}
		}
	}
	var job state.Job
	_, answer := c.send(withKey, "POST", "http://"+s.Addr()+api.Path+"job", `{"id":"$ID"}`)
	if err := json.Unmarshal([]byte(answer), &job); err != nil || !strings.Contains(job.Error, rowValue) {
		c.t.Errorf("the job, with the cluster key: %.300s", answer)
	}
}
