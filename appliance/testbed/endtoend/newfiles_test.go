//go:build processes

package endtoend

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed"
	"seikan/engine/foundation/failpoint"
)

// inbox is a folder from which a job takes new files.
type inbox struct {
	t     *testing.T
	dir   string
	files int
}

func newInbox(t *testing.T, sink string) *inbox {
	t.Helper()
	i := &inbox{t: t, dir: t.TempDir()}
	if err := os.Mkdir(filepath.Join(i.dir, "in"), 0o700); err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf(`env { job.name = inbox, parallelism = 2 }
source { LocalFile { path = %q, file_format_type = csv, discovery_mode = new, schema { fields { name = string } } } }
sink { %s }`, filepath.Join(i.dir, "in"), strings.ReplaceAll(sink, "$DIR", i.dir))
	if err := os.WriteFile(filepath.Join(i.dir, "job.conf"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return i
}

// arrive adds files, each with its name as its only row.
func (i *inbox) arrive(n int) {
	i.t.Helper()
	for range n {
		i.files++
		name := fmt.Sprintf("file%03d", i.files)
		if err := os.WriteFile(filepath.Join(i.dir, "in", name), []byte(name+"\n"), 0o600); err != nil {
			i.t.Fatal(err)
		}
	}
}

func (i *inbox) run(bin, failpoint string, flags ...string) (string, error) {
	c := exec.Command(bin, append([]string{"run", filepath.Join(i.dir, "job.conf")}, flags...)...)
	c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+filepath.Join(i.dir, "state"), "SEIKAN_FAILPOINT="+failpoint)
	out, err := c.CombinedOutput()
	return string(out), err
}

// check expects each file once in the target.
func (i *inbox) check(after string) {
	i.t.Helper()
	var got []string
	files, err := filepath.Glob(filepath.Join(i.dir, "out", "*"))
	if err != nil {
		i.t.Fatal(err)
	}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			i.t.Fatal(err)
		}
		got = append(got, strings.Fields(string(text))...)
	}
	slices.Sort(got)
	var want []string
	for n := range i.files {
		want = append(want, fmt.Sprintf("file%03d", n+1))
	}
	if !slices.Equal(got, want) {
		i.t.Errorf("%s: got %v\nwant %v", after, got, want)
	}
}

const fileInbox = `LocalFile { path = "$DIR/out", tmp_path = "$DIR/tmp", file_format_type = csv }`

// TestAKillNeitherLosesNorRepeatsAFile kills a job that reads only new files at each durable step of its end, and then runs it
// again, as cron would. (P1, P2)
func TestAKillNeitherLosesNorRepeatsAFile(t *testing.T) {
	t.Parallel()
	bin := testbed.Failpoints(t)
	for _, point := range failpoint.DeliveredPoints {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			i := newInbox(t, fileInbox)
			i.arrive(3)
			if out, err := i.run(bin, point); err == nil {
				t.Fatalf("it was not killed\n%s", out)
			}
			i.arrive(1)
			if out, err := i.run(bin, ""); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			i.check("kill at " + point)
		})
	}
}

// TestRunsAtTheSameTimeShareNewFiles starts a job several times at once while files arrive.
func TestRunsAtTheSameTimeShareNewFiles(t *testing.T) {
	t.Parallel()
	bin := testbed.Failpoints(t)
	i := newInbox(t, fileInbox)
	for range 3 {
		i.arrive(5)
		var runs sync.WaitGroup
		for range 3 {
			runs.Go(func() {
				if out, err := i.run(bin, ""); err != nil {
					t.Errorf("%v\n%s", err, out)
				}
			})
		}
		runs.Wait()
		i.check("three runs at once")
	}
}
