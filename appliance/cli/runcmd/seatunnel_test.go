package runcmd

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"seikan/appliance/cli/clitest"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/joblog"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/runtime/master"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC // golden files hold local times
	os.Exit(m.Run())
}

func outcome() master.Outcome {
	return master.Outcome{Job: clitest.Ended(state.Finished), Counters: clitest.Counters}
}

func TestBoxesAreSeaTunnelsToTheCharacter(t *testing.T) {
	t.Parallel()
	clitest.Golden(t, "statistics.txt", statisticsBox(outcome(), time.UTC))
	clitest.Golden(t, "progress.txt", progressBox("871234567890123456", 1234567, 1234000, 34567, 34000, clitest.Began, clitest.Began.Add(time.Minute)))
}

// Tools look for the block, whatever it is that keeps a job from running.
func TestASubmitThatFailsIsReportedAsSeaTunnelDoes(t *testing.T) {
	t.Parallel()
	for compat, want := range map[bool]string{true: "Fatal Error, ", false: "error: no node"} {
		term, _, errs := clitest.Capture()
		r := ClusterRun{Request: Request{Compat: compat}}
		if code := r.failed(term, slog.New(bare{errs}), errors.New("no node")); code != exit.Failed || !strings.Contains(errs.String(), want) {
			t.Errorf("exit code %d, %q is missing in: %s", code, want, errs.String())
		}
		if code := r.failed(term, nil, exit.Error{Code: exit.Config}); code != exit.Config {
			t.Errorf("what is said already exits with %d", code)
		}
	}
}

func TestLogLines(t *testing.T) {
	t.Parallel()
	term, out, errs := clitest.Capture()
	for _, compat := range []bool{true, false} {
		h := terminal.NewLogHandler(term, slog.LevelInfo)
		if compat {
			h.Layout = joblog.ClientLayout
		}
		at := func(h slog.Handler, level slog.Level, message string, attrs ...slog.Attr) {
			r := slog.NewRecord(clitest.Began, level, message, 0)
			r.AddAttrs(attrs...)
			if err := h.Handle(context.Background(), r); err != nil {
				t.Fatal(err)
			}
		}
		at(h, slog.LevelInfo, "from the program")
		task := h.WithAttrs([]slog.Attr{slog.Int("pipeline", 1)}).WithAttrs([]slog.Attr{slog.String("action", "Sink[0]-Console-MultiTableSink"), slog.Int("subtask", 3)})
		at(task, slog.LevelInfo, "from a task", slog.Int("rows", 5), slog.String("why", `a "b"`))
		at(task, slog.LevelWarn, "a warning")
		at(task, slog.LevelError, "an error", slog.Any("error", errors.New("so it is")))
		if h.Enabled(context.Background(), slog.LevelDebug) {
			t.Error("debug is on")
		}
	}
	clitest.Golden(t, "log-out.txt", out.String())
	clitest.Golden(t, "log-err.txt", errs.String())
}

func TestFailureBlocks(t *testing.T) {
	t.Parallel()
	file, err := job.Parse("job.conf", []byte("env {}\nsource { FakeSource { } }\nsink { Console { }\n"), job.Options{})
	term, _, errs := clitest.Capture()
	plain := slog.New(bare{errs})
	configError(term, plain, Request{Compat: true}, err, file)
	jobFailed(term, plain, Request{Compat: true}, "1", errors.New("pipeline 1: the table is gone"))
	clitest.Golden(t, "blocks.txt", errs.String())
}

// bare writes messages alone.
type bare struct{ w *bytes.Buffer }

func (b bare) Enabled(context.Context, slog.Level) bool { return true }

func (b bare) Handle(_ context.Context, r slog.Record) error {
	_, err := b.w.WriteString(r.Message + "\n")
	return err
}

func (b bare) WithAttrs([]slog.Attr) slog.Handler { return b }

func (b bare) WithGroup(string) slog.Handler { return b }

func TestParsedConfigIsLoggedWithoutSecrets(t *testing.T) {
	t.Parallel()
	file, err := job.Parse("job.conf", []byte(`env { job.name = x }
source { Jdbc { url = "jdbc:sqlite:x", user = me, PassWord = geheim, nested { token = geheim } } }
sink { Console { } }`), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	logConfig(slog.New(bare{&b}), file)
	if strings.Contains(b.String(), "geheim") || !strings.Contains(b.String(), "jdbc:sqlite:x") || !strings.HasPrefix(b.String(), "Parsed config file: \n{\n") {
		t.Errorf("%s", b.String())
	}
}
