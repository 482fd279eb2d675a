package node

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	rows "seikan/engine/record"
	"seikan/engine/runtime/master"
)

// lakeHost hosts the sink Lake, which is Console, while lakeInstalled is set.
type lakeHost struct{}

var (
	lakeInstalled atomic.Bool
	lakesCreated  atomic.Int64
	lake          = &plugin.Hosted{Kind: "sink", Name: "Lake", Jar: "/lake.jar", MemoryBytes: 12345,
		Digest: func() (string, error) { return "abc", nil },
		Describe: func(context.Context) (*option.Spec, error) {
			return &option.Spec{Options: []option.Option{{Key: "lake_depth", Type: option.Int}}}, nil
		}}
)

func init() { plugin.RegisterHost(lakeHost{}) }

func (lakeHost) Source(string) *plugin.SourceFactory { return nil }
func (lakeHost) List() []*plugin.Hosted              { return []*plugin.Hosted{lake} }
func (lakeHost) Explain(string, string) error        { return nil }
func (lakeHost) Overrides(string) bool               { return false }

func (lakeHost) Sink(name string) *plugin.SinkFactory {
	if !lakeInstalled.Load() || !strings.EqualFold(name, lake.Name) {
		return nil
	}
	console, _ := plugin.FindSink("Console")
	f := *console
	f.Spec = console.Spec.With(nil)
	f.Spec.Name = lake.Name
	f.Hosted = lake
	f.New = func(ctx context.Context, j plugin.Job, table *rows.Schema, o *option.Values) (plugin.Sink, error) {
		lakesCreated.Add(1)
		return console.New(ctx, j, table, o)
	}
	return &f
}

var lakeJob = strings.Replace(plainJob, "Console", "lake", 1)

// newLakeTest reserves Lake for the group finance. The test must not be parallel.
func newLakeTest(t *testing.T) *teamTest {
	grants := submit.HostedGrants{"Lake": {"finance"}, "Elsewhere": {"*"}}
	submit.SetNodeGrants(grants)
	lakeInstalled.Store(true)
	lakesCreated.Store(0)
	t.Cleanup(func() {
		submit.SetNodeGrants(nil)
		lakeInstalled.Store(false)
	})
	return newTeamTest(t, func(cfg *config.Config) { cfg.Hosted.Allow = grants })
}

func TestNoRouteLetsOutsidersUseAHostedPlugin(t *testing.T) {
	c := newLakeTest(t)
	s := c.nodes[0]
	refuses := func(user, url, body string) {
		t.Helper()
		if _, answer := c.send(user, "POST", url, body); !strings.Contains(answer, "is reserved for the groups [finance]") {
			t.Errorf("%s %s: %.300s", url, body, answer)
		}
	}
	v1, v2 := "http://"+s.Addr()+"/hazelcast/rest/maps", "http://"+s.HTTPAddr
	dirty := "env { dirty { max-count = 1, sink { Lake {} } } }\n" + plainJob
	variable := strings.Replace(plainJob, anySink, "\n"+`sink = [{ plugin_name = "${name:Lake}" }]`, 1)
	for _, text := range []string{lakeJob, dirty, variable} {
		file := `"format":"hocon","text":` + strconv.Quote(text) + "}"
		for _, path := range []string{"/jobs", "/editor/check?depth=plan", "/editor/preview", "/editor/readiness"} {
			refuses("out-operator", c.base+path, "{"+file)
		}
		refuses("out-operator", c.base+"/saved-jobs", `{"name":"a",`+file)
		refuses("out-operator", c.base+"/saved-jobs", `{"name":"a","dry_run":true,`+file)
		refuses("out-operator", v2+"/submit-job?format=hocon", text)
		refuses("", v2+"/submit-job?format=hocon&jobId=5&isStartWithSavePoint=true", text)
		refuses("", v1+"/submit-job?format=hocon", text)
		for method, body := range map[string]string{
			api.MethodJobSubmit.Name():  "{" + file,
			api.MethodJobRestore.Name(): `{"id":"5","restore":true,` + file,
			api.MethodSavedSave.Name():  `{"name":"a",` + file,
		} {
			refuses("", "http://"+s.Addr()+api.Path+method, body)
		}
	}
	refuses("", "http://"+s.Addr()+api.Path+api.MethodScheduleSave.Name(),
		`{"times":"0 0 * * *","zone":"UTC","job":{"name":"a","format":"hocon","text":`+strconv.Quote(lakeJob)+"}}")
	if !s.usesGroups() {
		t.Error("nodes without the cluster key are admitted")
	}
	if lakesCreated.Load() > 0 {
		t.Errorf("the plugin was created %d times", lakesCreated.Load())
	}
}

func TestAHostedPluginRunsWhileItsGroupIsAllowed(t *testing.T) {
	c := newLakeTest(t)
	s := c.nodes[0]
	file := `"format":"hocon","text":` + strconv.Quote(lakeJob) + "}"
	c.expect("in-operator", "/editor/check?depth=plan", "{"+file, `"unverified":true`)
	c.expect("in-operator", "/editor/check?depth=syntax", "{"+strings.Replace(file, "lake", "Elsewhere", 1), `"problems":[]`)
	for _, url := range []string{c.base + "/plugins", "http://" + s.HTTPAddr + "/option-rules?type=sink&plugin=lake"} {
		if _, answer := c.send("in-operator", "GET", url, ""); !strings.Contains(answer, "lake_depth") || !strings.Contains(answer, `"hosted"`) {
			t.Errorf("%s: %.300s", url, answer)
		}
	}

	c.expect("in-operator", "/saved-jobs", `{"name":"a",`+file, "created")
	run := c.start("a")
	summary, err := master.ReadPlanSummary(run.Shape)
	c.ok(err)
	if run.Status != state.Finished || summary.Delivery != master.Unverified || summary.MemoryBytes%(1<<20) != lake.MemoryBytes {
		t.Errorf("%s %s: %+v", run.Status, run.Error, summary)
	}
	c.expect("out-operator", "/saved-jobs/a/actions", `{"action":"run"}`, refusal)
	c.expect("in-operator", "/saved-jobs", `{"name":"a","group":""}`, "belongs to none of them")

	lakesCreated.Store(0)
	for want, grants := range map[string]submit.HostedGrants{"belongs to none of them": {"Lake": {"sales"}}, "is not allowed": nil} {
		submit.SetNodeGrants(grants)
		if again := c.start("a"); again.Status != state.Failed || !strings.Contains(again.Error, want) {
			t.Errorf("a run with the grants %v is %s: %s", grants, again.Status, again.Error)
		}
		if _, err := s.services.Jobs.InspectRun(t.Context(), run.ID); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("a comparison with the grants %v: %v", grants, err)
		}
	}
	if lakesCreated.Load() > 0 {
		t.Error("the plugin was created after its grant had ended")
	}
}
