package savedjob

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
)

func TestAStartFillsInParametersAsText(t *testing.T) {
	t.Parallel()
	const text = `{"env":{"parameters":{"region":"eu","day":"${run_date}"}},"sink":[{"path":"${region}/${day}/${table_name}"}]}`
	const quoted = `x","url":"y\`
	for _, c := range []struct {
		given     map[string]string
		backfill  bool
		want      string
		noCursors bool
	}{
		{nil, false, "eu/2026-03-05", false},
		{nil, true, "eu/2026-03-05", true},
		{map[string]string{"region": "eu", "run_date": "2026-03-05", "run_time": "01:00:00"}, false, "eu/2026-03-05", false},
		{map[string]string{"run_date": "2026-01-01"}, false, "eu/2026-01-01", true},
		{map[string]string{"region": quoted}, false, quoted + "/2026-03-05", true},
	} {
		run := state.Submit{Text: text}
		s := state.SavedJob{Started: time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)}
		s.Origin = state.Origin{Given: state.ParametersOf(c.given), Backfill: c.backfill}
		fillRun(&run, s)
		var got struct{ Sink []map[string]string }
		if err := json.Unmarshal([]byte(run.Text), &got); err != nil {
			t.Fatal(err)
		}
		recorded := run.Parameters.Values()
		isRecorded := recorded["region"]+"/"+recorded["day"] == c.want
		if len(got.Sink[0]) != 1 || got.Sink[0]["path"] != c.want+"/${table_name}" || run.NoCursors != c.noCursors || !isRecorded {
			t.Errorf("%+v: %+v", c, run)
		}
	}
}

func TestAParameterStaysOutOfConnectionsAndSecrets(t *testing.T) {
	t.Parallel()
	spec := &option.Spec{Options: []option.Option{
		{Key: "url", Aliases: []string{"base-url"}, Group: option.Connection},
		{Key: "config", Type: option.Map, Group: option.Connection},
		{Key: "tables", Type: option.Objects, PerTable: true},
		{Key: "query"},
		{Key: "path", Group: option.Connection, PerJob: true, Path: true},
	}}
	for block, want := range map[string]string{
		`query = "a = '${p}'"`:          "",
		`tables = [{ query = "${p}" }]`: "",
		`path = "/data/${p}"`:           "",
		`url = "http://${p}/"`:          "connection option",
		`base-url = "${p}"`:             "connection option",
		`config { servers = "${p}" }`:   "connection option",
		`tables = [{ url = "${p}" }]`:   "connection option",
		`connection = "${p}"`:           `"connection"`,
		`password = "${p}"`:             "secret option",
		`query = "http://a:pw@${p}/"`:   "secret option",
		`fields { "${p}" = int }`:       "name of an option",
	} {
		file, err := job.Parse("job.conf", []byte("env {}\nsource { X { "+block+" } }\nsink { Y {} }"), job.Options{Raw: true})
		if err != nil {
			t.Fatal(err)
		}
		got := misplacedIn(spec, file.Source[0], submit.Redact(file.Source[0]), "", "${p}")
		if !strings.Contains(got, want) || (want == "" && got != "") {
			t.Errorf("%s: got %q, want %q", block, got, want)
		}
	}
	for _, value := range []string{"", "a\nb", "${table_name}", "../x", "postgres://ann:hunter2@db/x", "sealed:v1:AAAA"} {
		if problemOfValue(value) == "" {
			t.Errorf("the value %q is accepted", value)
		}
	}
}

func TestJobsAreSavedAfterTheirUpstreamJobs(t *testing.T) {
	t.Parallel()
	after := func(name, upstream string) Request { return Request{Name: name, Settings: Settings{After: upstream}} }
	manual := Request{Name: "b", Settings: Settings{Trigger: Manual}}
	saved := []Job{{Name: "a"}, {Name: "b", Settings: Settings{After: "a"}}, {Name: "cdc", Settings: Settings{Trigger: Continuous}}}
	for want, requests := range map[string][]Request{
		"x y z ":            {after("z", "y"), after("y", "x"), {Name: "x"}},
		"b a ":              {after("a", "b"), manual},
		"a after b after a": {after("a", "b"), {Name: "b"}},
		"no such saved job": {after("a", "gone")},
		"is continuous":     {after("a", "cdc")},
	} {
		ordered, err := InOrder(requests, saved)
		got := ""
		for _, r := range ordered {
			got += r.Name + " "
		}
		if got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}
