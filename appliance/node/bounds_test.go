package node

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/web/rest"
)

func TestStateThatIsFullTakesNoNewJobUntilItIsSmaller(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	s := stateSize{log: slog.New(slog.NewTextHandler(&log, nil))}
	s.limits.Store(&config.StateSize{Warn: 100, Max: 1000})
	for _, c := range []struct {
		bytes int64
		full  bool
		says  string
	}{{50, false, ""}, {100, false, "level=WARN"}, {999, false, ""}, {1000, true, "level=ERROR"}, {960, true, ""}, {949, false, "level=INFO"}, {96, false, ""}, {90, false, "level=INFO"}} {
		log.Reset()
		s.take(c.bytes)
		if err := s.refuses(); errors.Is(err, api.ErrStateFull) != c.full {
			t.Errorf("%d bytes: %v", c.bytes, err)
		}
		if got := log.String(); !strings.Contains(got, c.says) || (c.says == "" && got != "") {
			t.Errorf("%d bytes: the log says %q", c.bytes, got)
		}
	}
	s.take(1000)
	s.limits.Store(&config.StateSize{Max: 2000}) // an administrator raises the limit
	s.take(1000)
	if s.refuses() != nil {
		t.Errorf("more is allowed, and: %v", s.refuses())
	}
	if unlimited := api.LevelOf(math.MaxInt64, config.StateSize{}, api.SizeFine); unlimited != api.SizeFine {
		t.Error("without limits something is too much")
	}
}

func TestOnlyExistingLimitsAreShown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		s         api.StateStatus
		says, not string
	}{
		{api.StateStatus{Bytes: 2 << 30, Warn: 1 << 30, Max: 4 << 30}, "from 4096 MiB on (seatunnel.seikan.state.max-bytes), new jobs are rejected", ""},
		{api.StateStatus{Bytes: 2 << 30, Warn: 1 << 30}, "2048 MiB", "new jobs"},
		{api.StateStatus{Bytes: 4 << 30, Max: 4 << 30}, "full", ""},
	} {
		if got := c.s.Warning(); !strings.Contains(got, c.says) || (c.not != "" && strings.Contains(got, c.not)) {
			t.Errorf("%+v: %q", c.s, got)
		}
	}
}

func TestPoolCountsWhatItSees(t *testing.T) {
	t.Parallel()
	var p jobPool
	p.see(2, 1, 10)
	p.reject()
	p.see(1, 0, 12)
	got := p.see(3, 1, 4) // history has expired
	if want := (rest.Pool{Coordinator: true, Active: 2, Max: math.MaxInt32, Size: 2, Queued: 1, Completed: 2, Tasks: 5, Rejected: 1}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestHeapIsWrittenNearTheLimit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		live  uint64
		limit int64
		want  bool
	}{{0, math.MaxInt64, false}, {math.MaxUint64, math.MaxInt64, false}, {84 << 20, 100 << 20, false}, {86 << 20, 100 << 20, true}} {
		if got := nearLimit(c.live, c.limit); got != c.want {
			t.Errorf("%d of %d: %v", c.live, c.limit, got)
		}
	}
	dir := filepath.Join(t.TempDir(), "dump", "zeta-server")
	path, err := writeHeap(dir, time.Now())
	info, statErr := os.Stat(path)
	if err = errors.Join(err, statErr); err != nil || info.Size() == 0 || info.Mode().Perm() != 0o600 || filepath.Dir(path) != dir {
		t.Errorf("%s: %v", path, err)
	}
}

// Every node rejects new jobs when the state is full.
func TestFullStateRefusesSubmitsAndSaysWhatToDo(t *testing.T) {
	c := startCluster(t, 1, func(cfg *config.Config) { cfg.State = config.StateSize{Max: 1} })
	s := c.nodes[0]
	wait.For(c.t, "the size is known", func() bool { return s.figures.size.bytes.Load() > 0 })
	const text = `{"env":{},"source":[{"plugin_name":"FakeSource","schema":{"fields":{"id":"bigint"}}}],
		"sink":[{"plugin_name":"Assert","rules":{"row_rules":[{"rule_type":"MIN_ROW","rule_value":1}]}}]}`
	j, err := submit.Parse(submit.Request{Text: text, Format: "json"})
	if err != nil {
		t.Fatal(err)
	}
	_, err = (restBackend{s}).Submit(t.Context(), j)
	var f *rest.Failure
	if !errors.As(err, &f) || f.Status != 507 || !strings.Contains(f.Message, "seatunnel.seikan.state.max-bytes") {
		t.Errorf("answer is %v", err)
	}
	if _, err := s.jobs.CreateJob(t.Context(), state.Submit{ID: "1", Name: "n", Mode: "BATCH", Text: `{"env":{}}`, TextFormat: "json"}, "op"); err != nil {
		t.Fatal(err)
	}
	c.ended("1")
	if _, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{ID: "1", Restore: true}); errors.Is(err, api.ErrStateFull) {
		t.Errorf("a job that was stopped cannot be restored: %v", err)
	}
	if _, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{ID: "2", Restore: true, Format: "json", Text: text}); !errors.Is(err, api.ErrStateFull) {
		t.Errorf("one that is new by that is accepted: %v", err)
	}
	if st, err := s.clusterAPI.Status(t.Context()); err != nil || len(st.Warnings) != 1 || !strings.Contains(st.Warnings[0], "max-bytes") {
		t.Errorf("the status warns of %q (%v)", st.Warnings, err)
	}
	if got := (restBackend{s}).Pool(t.Context()); got.Rejected != 2 {
		t.Errorf("the pool is %+v", got)
	}
	if facts := (restBackend{s}).Facts(t.Context()); facts.StateBytes <= 0 || facts.Epoch != 1 || facts.Renewals == 0 || !facts.Master {
		t.Errorf("facts are %s", fmt.Sprintf("%+v", facts))
	}
}
