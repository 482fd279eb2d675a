package jobmetrics

import (
	"context"
	"maps"
	"sync"
	"time"

	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

const (
	inspectEvery  = time.Minute
	inspectWithin = 10 * time.Second // for one job
)

// slotMeter measures the log that sources retain for stopped jobs, which have no task to do it. It works in the background, on one job
// at a time, and only while the node is scraped.
type slotMeter struct {
	mu    sync.Mutex
	busy  bool
	byJob map[string]measurement
}

type measurement struct {
	at    time.Time
	bytes *int64
}

// add gives the jobs their last measurements, and starts those that are due.
func (m *slotMeter) add(from Sources, jobs map[string]*job, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byJob == nil {
		m.byJob = map[string]measurement{}
	}
	maps.DeleteFunc(m.byJob, func(name string, _ measurement) bool { return jobs[name] == nil || !jobs[name].interrupted() })
	var due []string
	for name, j := range jobs {
		j.slotBytes = m.byJob[name].bytes
		if j.interrupted() && now.Sub(m.byJob[name].at) >= inspectEvery {
			due = append(due, name)
		}
	}
	if m.busy || len(due) == 0 {
		return
	}
	m.busy = true
	from.Background(func(ctx context.Context) { m.measure(ctx, from.Saved, due) })
}

func (m *slotMeter) measure(ctx context.Context, saved *savedjob.Service, names []string) {
	for _, name := range names {
		bytes, err := retainedBytes(ctx, saved, name)
		if err != nil {
			saved.Log.Debug("metrics lack the retained log of a job", "name", name, "error", err)
		}
		m.mu.Lock()
		m.byJob[name] = measurement{time.Now(), bytes}
		m.mu.Unlock()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.busy = false
}

// retainedBytes returns the most that a replication slot of a job retains, or nil if it has none or a source does not answer.
func retainedBytes(ctx context.Context, saved *savedjob.Service, name string) (most *int64, _ error) {
	ctx, cancel := context.WithTimeout(ctx, inspectWithin)
	defer cancel()
	file, err := saved.File(ctx, name, time.Now())
	if err != nil {
		return nil, err
	}
	common := saved.Plugins()
	common.Log = saved.Log
	hasSlot := func(f *plugin.SourceFactory) bool { return f.Slot != nil }
	err = submit.EachSource(ctx, common, file, hasSlot, func(source submit.ParsedSource) {
		slot, err := source.Factory.Slot(common, source.Options)
		if err != nil {
			return
		}
		found, err := slot.Inspect(ctx)
		if err != nil || !found.Exists {
			return
		}
		if most == nil || found.RetainedBytes > *most {
			most = &found.RetainedBytes
		}
	})
	return most, err
}
