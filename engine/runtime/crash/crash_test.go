package crash

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/platform"
)

// deaths are the ways in which a child process ends, while the job "neighbor" runs in it.
var deaths = map[string]func(r *Recorder){
	"panic": func(r *Recorder) {
		r.Enter("guilty")
		go func() { panic("a plugin's own goroutine") }()
	},
	"panic of the node": func(*Recorder) { panic("no job") },
	"kill":              func(*Recorder) { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) },
	"watchdog":          func(*Recorder) { _ = syscall.Kill(os.Getpid(), syscall.SIGABRT) },
	"large request": func(r *Recorder) {
		r.Enter("guilty")
		exhaustMemory()
	},
	"alone": func(*Recorder) { exhaustMemory() },
	"large buffer": func(r *Recorder) {
		held := make(chan []byte)
		go func() {
			r.Enter("guilty")
			held <- memory.DefaultAllocator.Allocate(4 * request)
		}()
		kept = append(kept, <-held)
		r.Enter("neighbor")
		exhaustMemory()
	},
}

const request = 128 << 20

var kept [][]byte

func exhaustMemory() {
	if err := platform.LimitData(8 * request); err != nil {
		os.Exit(0)
	}
	for range 64 {
		kept = append(kept, make([]byte, request))
	}
	os.Exit(0)
}

func TestMain(m *testing.M) {
	die := deaths[os.Getenv("CRASH_DEATH")]
	if die == nil {
		os.Exit(m.Run())
	}
	debug.SetGCPercent(-1) // before any large buffer starts a cycle, or the collector may be the first to lack memory
	r := NewRecorder("child")
	if err := r.Start(os.Getenv("CRASH_DIR")); err != nil {
		os.Exit(0)
	}
	entered := make(chan func())
	go func() { entered <- r.Enter("neighbor") }()
	<-entered
	die(r)
	_, _ = os.Stdin.Read(make([]byte, 1)) // until the process ends
}

func TestACrashPointsToItsJob(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux limits the data segment")
	}
	for death, want := range map[string]Crash{
		"panic":             {JobID: "guilty", Cause: Panic},
		"panic of the node": {},
		"kill":              {},
		"watchdog":          {},
		"large request":     {JobID: "guilty", Cause: HeldMemory},
		"large buffer":      {JobID: "guilty", Cause: HeldMemory},
		"alone":             {JobID: "neighbor", Cause: RanAlone},
	} {
		dir := t.TempDir()
		child := exec.Command(os.Args[0])
		child.Env = append(os.Environ(), "CRASH_DEATH="+death, "CRASH_DIR="+dir)
		if _, err := child.StdinPipe(); err != nil {
			t.Fatal(err)
		}
		output, err := child.CombinedOutput()
		if err == nil {
			t.Fatalf("%s: the child has not crashed: %s", death, output)
		}
		got, found := Previous(dir)
		complete := got.Cause == want.Cause && got.Process == "child" && !got.At.IsZero() && strings.Contains(got.Stack, "crash_test.go")
		if got.JobID != want.JobID || found != (want.JobID != "") || (found && !complete) {
			t.Errorf("%s: %+v\n%s", death, got, output)
		}
	}
}

func TestAKillCountsOnlyIfTheKernelLackedMemory(t *testing.T) {
	t.Parallel()
	const mb = 1 << 20
	before, after := &oomKills{"boot", 4}, &oomKills{"boot", 5}
	for name, c := range map[string]struct {
		last journal
		now  *oomKills
		want string
	}{
		"alone":                 {journal{Alone: "a", Kills: before}, after, "a"},
		"the most":              {journal{Held: map[string]int64{"a": 64 * mb, "b": 256 * mb}, Known: 320 * mb, Memory: 700 * mb, Kills: before}, after, "b"},
		"the most that's known": {journal{Held: map[string]int64{"a": 64 * mb}, Known: 64 * mb, Memory: 700 * mb, Kills: before}, after, ""},
		"nothing known":         {journal{Kills: before}, after, ""},
		"another kill":          {journal{Alone: "a", Kills: before}, before, ""},
		"another process":       {journal{Alone: "a"}, after, ""},
		"a reboot":              {journal{Alone: "a", Kills: before}, &oomKills{"later", 5}, ""},
		"no count":              {journal{Alone: "a", Kills: before}, nil, ""},
	} {
		if got := blame(c.last, "", c.now); got.JobID != c.want {
			t.Errorf("%s: job %q, not %q", name, got.JobID, c.want)
		}
	}
	if runtime.GOOS == "linux" && (readOOMKills() == nil || !mayBeKilled(1<<60) || mayBeKilled(1)) {
		t.Error("the kernel's figures are not read")
	}
}
