package cli_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed"
)

// patience is how long anything that must happen is waited for.
const patience = wait.Timeout

// bench is a folder with job files and a state directory of its own.
type bench struct {
	t          *testing.T
	dir, state string
}

func newBench(t *testing.T) *bench {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	return &bench{t, dir, filepath.Join(dir, "state")}
}

func (b *bench) file(name, text string) string {
	b.t.Helper()
	path := filepath.Join(b.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		b.t.Fatal(err)
	}
	return path
}

// slow is a job that would run for minutes and publishes a file every tenth of a second.
func (b *bench) slow() string {
	return b.file("slow.conf", fmt.Sprintf(`
env { job.name = "slow", checkpoint.interval = 100, read_limit.rows_per_second = ${rate:2000} }
source { FakeSource { row.num = ${rows:1000000}, split.num = ${splits:5000}, split.read-interval = 0, seed = 1, schema { fields { id = bigint } } } }
sink { LocalFile { path = %q, tmp_path = %q, file_format_type = csv } }`, filepath.Join(b.dir, "out"), filepath.Join(b.dir, "tmp")))
}

func (b *bench) files(dir string) (names []string) {
	_ = filepath.WalkDir(filepath.Join(b.dir, dir), func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			names = append(names, path)
		}
		return nil
	})
	return names
}

// rows counts the lines of all published files; the last one of a file need not end in a newline.
func (b *bench) rows() (n int) {
	for _, path := range b.files("out") {
		text, err := os.ReadFile(path)
		if err != nil {
			b.t.Fatal(err)
		}
		n += len(bytes.Fields(text))
	}
	return n
}

// result is how a command ended.
type result struct {
	code     int
	out, err string
}

func (b *bench) run(args ...string) result { return b.finish(testbed.Command(b.t, b.state, args...)) }

// as calls the program by another name.
func (b *bench) as(name string, args ...string) result {
	b.t.Helper()
	c := testbed.Command(b.t, b.state, args...)
	link := filepath.Join(b.dir, name)
	if err := os.Symlink(c.Path, link); err != nil && !errors.Is(err, fs.ErrExist) {
		b.t.Fatal(err)
	}
	c.Path, c.Args[0] = link, link
	return b.finish(c)
}

func (b *bench) finish(c *exec.Cmd) result {
	b.t.Helper()
	p := b.begin(c)
	return p.wait()
}

// process is a command that runs beside the test.
type process struct {
	b        *bench
	cmd      *exec.Cmd
	out, err watched
	ended    chan error
}

type watched struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (w *watched) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.b.Write(p)
}

func (w *watched) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.b.String()
}

func (b *bench) begin(c *exec.Cmd) *process {
	b.t.Helper()
	p := &process{b: b, cmd: c, ended: make(chan error, 1)}
	c.Stdout, c.Stderr = &p.out, &p.err
	if err := c.Start(); err != nil {
		b.t.Fatal(err)
	}
	go func() { p.ended <- c.Wait() }()
	b.t.Cleanup(func() { _ = c.Process.Kill() }) // it has ended unless the test failed
	return p
}

func (b *bench) start(args ...string) *process {
	b.t.Helper()
	return b.begin(testbed.Command(b.t, b.state, args...))
}

func (p *process) wait() result {
	p.b.t.Helper()
	select {
	case err := <-p.ended:
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			p.b.t.Fatal(err)
		}
		return result{p.cmd.ProcessState.ExitCode(), p.out.String(), p.err.String()}
	case <-time.After(patience):
		p.b.t.Fatalf("%v has not ended\n%s%s", p.cmd.Args, p.out.String(), p.err.String())
		return result{}
	}
}

func (p *process) signal(s os.Signal) {
	p.b.t.Helper()
	if err := p.cmd.Process.Signal(s); err != nil {
		p.b.t.Fatalf("%v: %v\n%s%s", p.cmd.Args, err, p.out.String(), p.err.String())
	}
}

// waitFor polls until something is so.
func (p *process) waitFor(what string, so func() bool) {
	p.b.t.Helper()
	wait.NoError(p.b.t, "there is "+what, func() error {
		if so() {
			return nil
		}
		select {
		case err := <-p.ended:
			p.b.t.Fatalf("%v ended (%v) before %s\n%s%s", p.cmd.Args, err, what, p.out.String(), p.err.String())
		default:
		}
		return fmt.Errorf("the output is\n%s%s", p.out.String(), p.err.String())
	})
}

// waitPublished waits until files were committed.
func (p *process) waitPublished() {
	p.b.t.Helper()
	p.waitFor("committed files", p.b.published)
}

// published reports whether files were committed. Before it starts, the sink moves a hidden file there to test a rename.
func (b *bench) published() bool {
	return slices.ContainsFunc(b.files("out"), func(path string) bool { return !strings.HasPrefix(filepath.Base(path), ".") })
}

type shown struct {
	ID, Status, Error string
	Read, Written     int64
	Checkpoints       []struct{ Kind, Status string }
	Runs              []struct{ Status string }
}

func (b *bench) show(id string) (j shown) {
	b.t.Helper()
	r := b.run("jobs", "show", id, "-o", "json")
	if err := json.Unmarshal([]byte(r.out), &j); err != nil {
		b.t.Fatalf("%v: exit code %d\n%s%s", err, r.code, r.out, r.err)
	}
	return j
}

func (r result) check(t *testing.T, code int, out, errs []string) {
	t.Helper()
	if r.code != code {
		t.Errorf("exit code %d, not %d", r.code, code)
	}
	for _, s := range out {
		if !strings.Contains(r.out, s) {
			t.Errorf("stdout lacks %q", s)
		}
	}
	for _, s := range errs {
		if !strings.Contains(r.err, s) {
			t.Errorf("stderr lacks %q", s)
		}
	}
	if t.Failed() {
		t.Fatalf("--- stdout\n%s\n--- stderr\n%s", r.out, r.err)
	}
}

const id = "871234567890123456"

const good = `env { job.name = "demo", parallelism = 2 }
source { FakeSource { row.num = 16, schema { fields { id = bigint, name = string } } } }
sink { Console { } }`

const failing = `env { job.retry.times = 0 }
source { FakeSource { row.num = 4, schema { fields { id = bigint } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 50 } ] } } }`
