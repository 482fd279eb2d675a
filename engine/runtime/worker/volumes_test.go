package worker

import (
	"log/slog"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/runtime/rpc"
)

// looker is a worker whose paths are on volumes that change, and hang while held.
type looker struct {
	*Worker
	sent  *session
	clock time.Time
	names map[string]string
	held  chan struct{}
	order rpc.DesiredTasks
}

func look() *looker {
	l := &looker{sent: newSession(), clock: time.Now(), names: map[string]string{}}
	l.Worker = New(Config{Info: func() rpc.NodeInfo { return rpc.NodeInfo{} }, Log: slog.New(slog.DiscardHandler), Volume: func(path string) string {
		if held := l.held; held != nil {
			<-held
		}
		return l.names[path]
	}})
	l.now = func() time.Time { return l.clock }
	return l
}

func (l *looker) asks(paths ...string) {
	l.order.Epoch = 1
	l.order.Generation = l.order.Generation + 1
	l.order.Paths = paths
	l.apply(&l.order, l.sent)
	synctest.Wait()
}

func (l *looker) wants(t *testing.T, want map[string]string) {
	t.Helper()
	if got := l.nextReport(newSession(), false).Volumes; !maps.Equal(got, want) {
		t.Errorf("reports %v, want %v", got, want)
	}
	synctest.Wait() // it may look again
}

// TestWorkerNamesRequestedVolumes: as long as it is asked, and what it is then.
func TestWorkerNamesRequestedVolumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := look()
		l.names["/a"], l.names["/b"] = "one", ""
		l.asks("/a", "/b")
		l.wants(t, map[string]string{"/a": "one", "/b": ""})
		l.names["/b"] = "mounted"
		l.wants(t, map[string]string{"/a": "one", "/b": ""})
		l.clock = l.clock.Add(resolveEvery + 1)
		l.wants(t, map[string]string{"/a": "one", "/b": ""}) // looks again
		l.wants(t, map[string]string{"/a": "one", "/b": "mounted"})
		l.asks("/b")
		l.wants(t, map[string]string{"/b": "mounted"})
		l.asks()
		l.wants(t, nil)
	})
}

// TestHungMountBlocksNothingElse: nothing is said of it, reports continue, and what is found after it
// was requested again is rechecked.
func TestHungMountBlocksNothingElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := look()
		l.names["/a"], l.held = "old", make(chan struct{})
		l.asks("/a")
		l.wants(t, nil)
		l.clock = l.clock.Add(10 * resolveEvery)
		l.wants(t, nil)
		l.asks()
		l.asks("/a")
		held := l.held
		l.names["/a"], l.held = "new", nil
		close(held)
		synctest.Wait()
		l.wants(t, map[string]string{"/a": "new"})
	})
}
