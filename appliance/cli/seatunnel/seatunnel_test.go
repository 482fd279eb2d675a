package seatunnel

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"seikan/appliance/cli/clitest"
	"seikan/db/state"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // golden files hold local times
	os.Exit(m.Run())
}

func TestListTable(t *testing.T) {
	t.Parallel()
	running := clitest.Ended(state.Running)
	running.ID = "9"
	running.Name = "a name"
	running.Finished = time.Time{}
	running.Submitted = clitest.Began
	clitest.Golden(t, "list.txt", jobTable([]state.Job{running, clitest.Ended(state.Finished)}))
	clitest.Golden(t, "list-empty.txt", jobTable(nil))
}

func TestJdbcTimesKeepOneDigitAtLeast(t *testing.T) {
	t.Parallel()
	for ms, want := range map[int]string{0: "20:05:13.0", 100: "20:05:13.1", 120: "20:05:13.12", 123: "20:05:13.123"} {
		at := time.Date(2024, 10, 23, 20, 5, 13, ms*1e6, time.UTC)
		if got := jdbcTime(at); got != "2024-10-23 "+want {
			t.Errorf("%d ms: %q", ms, got)
		}
	}
}

func TestJobState(t *testing.T) {
	t.Parallel()
	var all strings.Builder
	for _, j := range []state.Job{clitest.Ended(state.Failed), clitest.Ended(state.Finished)} {
		text, err := stateJSON(j, []state.Pipeline{{ID: 1, Status: state.PipelineFinished}, {ID: 2, Status: state.PipelineFailed}})
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	running := clitest.Ended(state.Running)
	running.Finished = time.Time{}
	text, err := stateJSON(running, nil)
	if err != nil {
		t.Fatal(err)
	}
	all.Write(text)
	clitest.Golden(t, "state.json", all.String())
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	text, err := json.MarshalIndent(compatMeasures(clitest.Ended(state.Finished), clitest.Counters, clitest.Began), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	clitest.Golden(t, "metrics.json", string(text)+"\n")
}

func TestUsage(t *testing.T) {
	t.Parallel()
	for name, args := range map[string][]string{"none": nil, "help": {"-c", "x", "-h"}, "value": {"-c"}, "id": {"-m", "local", "-j", "x/../y"},
		"can": {"-can", "1", "--bogus"}, "mode": {"-m", "yarn", "-c", "x"}, "check": {"--check"}, "config": {"-m", "local"}} {
		term, out, errs := clitest.Capture()
		if code := Client(context.Background(), term, args); code != 234 {
			t.Errorf("%s: exit code %d", name, code)
		}
		clitest.Golden(t, "usage.txt", out.String())
		if (errs.Len() > 0) != (name != "none" && name != "help") {
			t.Errorf("%s: stderr %q", name, errs.String())
		}
	}
}

func TestUnreachableClusterErrorSaysWhatToDo(t *testing.T) {
	t.Setenv("ST_DOCKER_MEMBER_LIST", "127.0.0.1:1")
	term, _, errs := clitest.Capture()
	code := Client(context.Background(), term, []string{"-e", "cluster", "-l"})
	for _, want := range []string{"127.0.0.1:1", "refused", "seatunnel-cluster.sh -d", "-m local"} {
		if code != 1 || !strings.Contains(errs.String(), want) {
			t.Errorf("exit code %d, %q is missing in: %s", code, want, errs.String())
		}
	}
}

func TestServerFlags(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{"Usage: seatunnel-cluster.sh": {"-h"}, "Unknown node role: boss": {"-r", "boss"}, "unknown option: --bogus": {"--bogus"},
		"expected a value after parameter -r": {"-r"}} {
		term, out, errs := clitest.Capture()
		code := Cluster(context.Background(), term, args)
		if text := out.String() + errs.String(); !strings.Contains(text, want) || (code != 234 && (code != 1 || args[0] != "-r")) {
			t.Errorf("%v: exit code %d, %s", args, code, text)
		}
	}
}

func TestIsServerKnowsNodesByTheirCommandLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line, cluster string
		want          bool
	}{
		{"/opt/bin/seatunnel-cluster.sh -d", "", true},
		{"/opt/bin/seatunnel-cluster.sh -d -cn a", "", false},
		{"/opt/bin/seatunnel-cluster.sh -cn a -d", "a", true},
		{"/opt/bin/seikan seatunnel-cluster.sh -d", "", true},
		{"/opt/bin/seikan seatunnel-cluster.sh -d -cn a", "a", true},
		{"/opt/bin/seikan seatunnel-cluster.sh -cn a", "", false},
		{"/opt/bin/seikan seatunnel.sh -c x", "", false},
		{"seikan server --cluster=a", "a", true},
		{"seikan run job.conf", "", false},
		{"vi seatunnel-cluster.sh", "", false},
	} {
		if got := isServer(strings.Fields(c.line), c.cluster); got != c.want {
			t.Errorf("%s, cluster %q: %v", c.line, c.cluster, got)
		}
	}
}

func TestCompatArguments(t *testing.T) {
	t.Parallel()
	a, err := parseCompat([]string{"-can", "1", "2", "-cn", "x", "-i", "a=1", "--variable", "b=2", "--name=n", "-e", "local", "--whatever", "-cj", "-DJvmOption=-Xmx1g"})
	if err != nil {
		t.Fatal(err)
	}
	if got := a.values["cancel-job"]; len(got) != 2 || got[1] != "2" {
		t.Errorf("-can: %v", got)
	}
	if a.last("cluster") != "x" || a.last("name") != "n" || strings.Join(a.values["variable"], " ") != "a=1 b=2" || !a.has("close-job") ||
		a.last("deploy-mode") != "local" || a.old != "-e" || len(a.unknown) != 1 {
		t.Errorf("%+v", a)
	}
}

func TestVariablesOnTheCommandLineAreReadWhole(t *testing.T) {
	t.Parallel()
	a, err := parseCompat([]string{"–c", "j.conf", "—variable", "a=1", "–i", "b=–2"})
	if err != nil || a.last("config") != "j.conf" || strings.Join(a.values["variable"], " ") != "a=1 b=–2" {
		t.Errorf("%v, %v", a, err)
	}
	for _, rest := range []string{"10:00", "b=2"} {
		if _, err := parseCompat([]string{"-c", "j.conf", "-i", "day=2024-01-31", rest}); err == nil || !strings.Contains(err.Error(), rest+" follows the value of -i") {
			t.Errorf("%s: %v", rest, err)
		}
	}
}
