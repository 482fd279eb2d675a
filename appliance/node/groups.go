package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"seikan/appliance/api"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/runtime/rejected"
)

// A methodRule returns an error unless the caller of ctx may send a request of the admin API.
type methodRule func(ctx context.Context, jobs *state.Jobs, body json.RawMessage) error

// ruleFor adapts a typed function to a methodRule. It decodes a request as the method's handler does.
func ruleFor[Q any](check func(context.Context, *state.Jobs, Q) error) methodRule {
	return func(ctx context.Context, jobs *state.Jobs, body json.RawMessage) error {
		_, err := done(func(ctx context.Context, q Q) error { return check(ctx, jobs, q) })(ctx, body)
		return err
	}
}

// runRule admits the members of the group of the run that a request names.
func runRule[Q any](jobID func(Q) string) methodRule {
	return ruleFor(func(ctx context.Context, jobs *state.Jobs, q Q) error { return jobs.CheckRun(ctx, jobID(q)) })
}

var (
	comparisonRule = runRule(func(q api.CompareRequest) string { return q.ID })
	checkpointRule = runRule(func(q api.CheckpointRequest) string { return q.Key.JobID })
)

// memberMethods are the methods for the members of a job's group.
var memberMethods = map[string]methodRule{
	"job.logs":            runRule(func(q api.LogRequest) string { return q.ID }),
	"job.resync":          runRule(func(q api.ResyncRequest) string { return q.ID }),
	"job.schema.decide":   runRule(func(q api.SchemaDecision) string { return q.ID }),
	"job.cutover.request": runRule(func(q api.CutoverRequest) string { return q.ID }),
	"rejected":            runRule(func(q rejected.Request) string { return q.JobID }),
	"job.compare":         comparisonRule,
	"job.definitions":     comparisonRule,
	"checkpoint.show":     checkpointRule,
	"checkpoint.verify":   checkpointRule,
	"checkpoint.delete":   checkpointRule,
	"job.move": ruleFor(func(ctx context.Context, jobs *state.Jobs, q api.MoveRequest) error {
		return cmp.Or(jobs.CheckRun(ctx, q.Job), jobs.CheckJob(ctx, q.Job))
	}),
	"job.forget": ruleFor(func(ctx context.Context, jobs *state.Jobs, q api.ForgetRequest) error {
		return cmp.Or(jobs.CheckJob(ctx, q.Name), jobs.CheckJob(ctx, q.File))
	}),
}

// selfCheckingMethods are the methods whose services look at the caller.
var selfCheckingMethods = []string{
	"job.submit", "job.restore", api.MethodSetDesired, "saved.save", "saved.act", "saved.act.label", "saved.backfill", "saved.delete",
	"saved.holdings", "saved.remove", "schedule.save", "schedule.pause", "schedule.remove", "cleanup.dismiss", "connection.test",
	"rule.save", "rule.remove",
}

// readingMethods are the methods that show jobs to everybody. Non-members get the answers without the values of rows.
var readingMethods = []string{
	"job", "jobs", "job.progress", "job.pipelines", "job.checkpoints", "job.runs", "job.events", "job.tables", "job.report", "job.schema",
	"job.cutover", "jobs.tables", "jobs.failing", "saved.list", "saved.show", "schedule.list", "cleanup.list", "connection.list", "alert.list",
}

// clusterMethods are the methods that concern neither jobs nor connections, besides those that begin with "cluster." or "node.".
var clusterMethods = []string{"about", "nodes", "disk", "warnings", "folders", "key", "backups", "saved.triggers", api.MethodQueried}

func concernsCluster(method string) bool {
	return strings.HasPrefix(method, "cluster.") || strings.HasPrefix(method, "node.") || slices.Contains(clusterMethods, method)
}

// answerClient is answer for a client of the admin API, which belongs to no group unless it has proved the cluster key. Once groups
// are in use, a method that none of the lists above has requires that key.
func (s *Server) answerClient(ctx context.Context, method string, body json.RawMessage) (any, error) {
	if concernsCluster(method) || s.admin[method] == nil || state.CallerOf(ctx).Admin || slices.Contains(selfCheckingMethods, method) {
		return s.answer(ctx, method, body)
	}
	if slices.Contains(readingMethods, method) {
		answer, err := s.answer(ctx, method, body)
		if err != nil {
			return nil, err
		}
		var about api.JobRequest
		_ = json.Unmarshal(body, &about) // other requests are about no single job
		return withholdRows(answer, about.ID, s.jobs.HiddenRuns(ctx)), nil
	}
	if err := s.admitMethod(ctx, method, body); err != nil {
		return nil, err
	}
	return s.answer(ctx, method, body)
}

// admitMethod applies the rule of a method to a client without the cluster key. A method without a rule is open only while no
// groups are in use.
func (s *Server) admitMethod(ctx context.Context, method string, body json.RawMessage) error {
	if rule := memberMethods[method]; rule != nil {
		return rule(db.StaleIfLeaderless(ctx, func() bool { return true }), s.jobs, body)
	}
	restricted, err := s.isRestricted(ctx)
	if restricted {
		return fmt.Errorf("%w, because the cluster has groups: run it on the host of a node as root or as the node's user", api.ErrKey)
	}
	return err
}

var (
	errorFields   = []string{"Error", "Cause", "Problem", "Message", "Reason", "Summary", "Waiting"}
	exampleFields = []string{"Example", "Statement"}
)

// withholdRows returns an answer about a job without the examples and the quoted parts of errors of the runs that are hidden. It
// changes what the answer refers to. hidden may be nil.
func withholdRows(answer any, jobID string, hidden func(jobID string) bool) any {
	if hidden == nil || answer == nil {
		return answer
	}
	out := reflect.New(reflect.TypeOf(answer)).Elem()
	out.Set(reflect.ValueOf(answer))
	withholdIn(out, jobID, hidden)
	return out.Interface()
}

func withholdIn(v reflect.Value, jobID string, hidden func(string) bool) {
	switch v.Kind() {
	case reflect.Pointer:
		withholdIn(v.Elem(), jobID, hidden)
	case reflect.Slice:
		for i := range v.Len() {
			withholdIn(v.Index(i), jobID, hidden)
		}
	case reflect.Struct:
		if job, isJob := v.Interface().(state.Job); isJob {
			jobID = job.ID
		} else if id := v.FieldByName("JobID"); id.Kind() == reflect.String && id.String() != "" {
			jobID = id.String()
		}
		for i := range v.NumField() {
			withholdField(v.Field(i), v.Type().Field(i).Name, jobID, hidden)
		}
	}
}

func withholdField(field reflect.Value, name, jobID string, hidden func(string) bool) {
	switch {
	case !field.CanSet():
	case field.Kind() != reflect.String:
		withholdIn(field, jobID, hidden)
	case field.Type() == reflect.TypeFor[advice.Packed]() && hidden(jobID):
		field.SetString("")
	case slices.Contains(exampleFields, name) && hidden(jobID):
		field.SetString("")
	case slices.Contains(errorFields, name) && hidden(jobID):
		field.SetString(conceal.Text(field.String(), nil))
	case name == "Detail" && hidden(jobID):
		field.SetString(withholdInDetail(field.String()))
	}
}

// withholdInDetail returns the detail of an event, which is a text or a JSON object, without quoted parts in its texts.
func withholdInDetail(detail string) string {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(detail), &members) != nil {
		return conceal.Text(detail, nil)
	}
	delete(members, "parts")
	for key, value := range members {
		var text string
		if json.Unmarshal(value, &text) == nil {
			members[key], _ = json.Marshal(conceal.Text(text, nil)) // a text is always JSON
		}
	}
	out, _ := json.Marshal(members) // all of them are valid
	return string(out)
}

var jobLogName = lazyregexp.New(`^job-(-?\d+)\.log`)

// checkLog returns a state.ErrForbidden if a log file may have lines of a job whose group the caller of ctx is not in.
func (s *Server) checkLog(ctx context.Context, name string) error {
	restricted, err := s.isRestricted(ctx)
	if err != nil || !restricted {
		return err
	}
	if found := jobLogName.FindStringSubmatch(name); found != nil {
		return s.jobs.CheckRun(db.StaleIfLeaderless(ctx, func() bool { return true }), found[1])
	}
	return fmt.Errorf("%w: the log of a node has lines of the jobs of all groups; send the API token of an admin", state.ErrForbidden)
}
