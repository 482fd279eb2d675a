package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/task"
)

// JobTestCommand returns seikan test.
func JobTestCommand(t *terminal.Terminal) *cobra.Command {
	var variables []string
	c := &cobra.Command{
		Use:   "test FILE...",
		Short: "Test job files with given rows",
		Long: "Test runs a job file with the rows and the rules in FILE.test.conf (job.test.conf for job.conf).\n" +
			"The rows replace the job's sources and the rules replace its sinks, so no real data is read or written.\n" +
			"Transforms run as they are.\n\n" +
			"Exit codes: 0 all tests passed, 1 a test failed, 3 a file is invalid.",
		Example: "  seikan test sales.conf\n  seikan test jobs/*.conf",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exit.Error{Code: exit.Usage, Err: errors.New("test expects a job file")}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 1 { // jobs/*.conf has the tests, too
				args = slices.DeleteFunc(slices.Clone(args), isTestFile)
			}
			worst := exit.OK
			for _, path := range args {
				code := testFile(c.Context(), t, path, variables)
				worst = max(worst, code)
				if code == exit.Canceled {
					break
				}
			}
			if worst != exit.OK {
				return exit.Error{Code: worst}
			}
			return nil
		},
	}
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file; takes precedence over the test's variables (repeatable)")
	return c
}

const testSuffix = ".test.conf"

func isTestFile(path string) bool { return strings.HasSuffix(path, testSuffix) }

// testOf returns the path of the test of a job file.
func testOf(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) + testSuffix }

// testExample is what a first test may look like.
const testExample = `  source { FakeSource { rows = [ { fields = [1, "Osaka"] } ] } }
  sink { Assert { rules { rows = [ { fields = [1, "Osaka"] } ] } } }`

// testFile tests a job file and returns an exit code.
func testFile(ctx context.Context, t *terminal.Terminal, path string, variables []string) int {
	text, err := os.ReadFile(testOf(path))
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%s has no test: write %s with rows for each source and what must reach each sink, such as\n%s", path, testOf(path), testExample)
	}
	if err != nil {
		t.Show(err, nil)
		return exit.Config
	}
	vars, warnings := job.ParseVariables(variables)
	opts := job.Local(vars)
	opts.Specs = submit.Specs
	opts.Test = &job.TestFile{Name: testOf(path), Text: text}
	file, err := job.Load(path, opts)
	if err == nil {
		err = warnings.Err()
	}
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.Config
	}
	if len(file.Warnings) > 0 {
		t.Show(file.Warnings, submit.Excerpts(file))
	}
	return runTest(ctx, t, path, file)
}

// runTest runs a job whose sources and sinks are replaced. Nothing of it is kept.
func runTest(ctx context.Context, t *terminal.Terminal, path string, file *job.File) int {
	failed := func(err error) int {
		t.Show(err, submit.Excerpts(file))
		return exit.Failed
	}
	dir, err := os.MkdirTemp("", "seikan-test-")
	if err != nil {
		return failed(fmt.Errorf("create a temporary directory: %w", err))
	}
	defer os.RemoveAll(dir)
	l, err := local.Open(ctx, dir, slog.New(terminal.NewLogHandler(t, slog.LevelError))) // the result says what is wrong
	if err != nil {
		return failed(err)
	}
	defer func() { _ = l.Close() }() // its files are deleted
	run, p, release, err := l.Submit(ctx, submit.Request{}, file)
	if err != nil {
		fmt.Fprintf(t.Out, "FAIL  %s\n", path)
		return failed(err)
	}
	defer release()
	if len(p.Warnings) > 0 {
		t.Show(p.Warnings, submit.Excerpts(file))
	}
	out, err := run.Wait(ctx)
	switch {
	case err != nil:
		return failed(err)
	case out.Job.Status == state.Canceled:
		return exit.Canceled
	case out.Job.Status != state.Finished:
		fmt.Fprintf(t.Out, "FAIL  %s\n", path)
		if _, rule, broken := strings.Cut(fmt.Sprint(out.Err), "[Rule validate failed] - "); broken {
			fmt.Fprintln(t.Out, "      "+strings.ReplaceAll(rule, "\n", "\n    "))
			return exit.Failed
		}
		return failed(out.Err)
	}
	fmt.Fprintf(t.Out, "ok    %s: %s in, %s out\n", path, terminal.Counted(task.Sum(out.Counters, "SourceReceivedCount"), "row"),
		terminal.Counted(task.Sum(out.Counters, "SinkWriteCount"), "row"))
	return exit.OK
}
