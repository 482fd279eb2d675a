package crash

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"sync"
	"time"
)

const (
	// label is the key of the goroutine label that holds the ID of a job.
	label       = "job"
	sampleEvery = 100 * time.Millisecond
	// Sizes are rounded down to memoryStep, so that the journal rarely changes.
	memoryStep = 8 << 20
	// keptHolders is how many jobs the journal names.
	keptHolders = 4
	// journalSize is the size to which the journal is padded, so that one write replaces it.
	journalSize = 2048
)

// Recorder leaves the evidence that Previous reads. A process has at most one. The methods of a nil Recorder do nothing.
type Recorder struct {
	process string
	ready   chan struct{} // closed when Start has returned
	entered chan struct{} // wakes Watch

	mu      sync.Mutex
	file    *os.File // of the journal; nil if it cannot be written
	written []byte
	jobs    map[string]int   // how often each job has entered and not left
	queued  map[string]int64 // bytes by job, as of the last sample
	buffers map[string]int64 // bytes by job, see tracingAllocator
}

// NewRecorder returns the Recorder of a process. The name must differ from that of every other process.
func NewRecorder(process string) *Recorder {
	return &Recorder{
		process: process,
		ready:   make(chan struct{}),
		entered: make(chan struct{}, 1),
		jobs:    map[string]int{},
		buffers: map[string]int64{},
	}
}

// Start replaces the evidence in dir with that of this process. Jobs may enter afterwards, even if it fails.
func (r *Recorder) Start(dir string) error {
	if r == nil {
		return nil
	}
	defer close(r.ready)
	file, err := createEvidence(dir)
	if err != nil {
		return fmt.Errorf("prepare to record crashes: %w", err)
	}
	r.mu.Lock()
	r.file = file
	r.mu.Unlock()
	r.record()
	active.Store(r)
	return nil
}

// createEvidence directs the runtime's crash output to an empty file, and returns the empty journal.
func createEvidence(dir string) (*os.File, error) {
	const flags = os.O_CREATE | os.O_TRUNC | os.O_WRONLY
	output, err := os.OpenFile(filepath.Join(dir, outputFile), flags, 0o600)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(debug.SetCrashOutput(output, debug.CrashOptions{}), output.Close()); err != nil {
		return nil, err
	}
	return os.OpenFile(filepath.Join(dir, journalFile), flags, 0o600)
}

// Enter assigns the calling goroutine, and all that it starts, to a job. The job counts as running until the same
// goroutine calls leave. Enter waits for Start, so that no job can crash the process before the previous crash is
// reported.
func (r *Recorder) Enter(jobID string) (leave func()) {
	if r == nil {
		return func() {}
	}
	<-r.ready
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels(label, jobID)))
	r.count(jobID, 1)
	select {
	case r.entered <- struct{}{}:
	default:
	}
	return func() {
		r.count(jobID, -1)
		pprof.SetGoroutineLabels(context.Background())
	}
}

// count changes how often a job has entered, and writes the journal if that changes whether a job runs alone.
func (r *Recorder) count(jobID string, change int) {
	r.mu.Lock()
	before := len(r.jobs)
	r.jobs[jobID] += change
	if r.jobs[jobID] == 0 {
		delete(r.jobs, jobID)
	}
	aloneChanged := before != len(r.jobs) && min(before, len(r.jobs)) <= 1
	r.mu.Unlock()
	if aloneChanged {
		r.record()
	}
}

// Watch keeps the journal current while jobs run, until ctx ends. queued returns the bytes in the queues of each job.
func (r *Recorder) Watch(ctx context.Context, queued func() map[string]int64) {
	if r == nil {
		return
	}
	for {
		sample := queued()
		r.mu.Lock()
		r.queued = sample
		idle := len(r.jobs) == 0
		r.mu.Unlock()
		r.record()
		var next <-chan time.Time
		var entered <-chan struct{}
		if idle {
			entered = r.entered
		} else {
			next = time.After(sampleEvery)
		}
		select {
		case <-ctx.Done():
			return
		case <-next:
		case <-entered:
		}
	}
}

// record writes the journal. It needs no sync, because a crash of the machine does not count.
func (r *Recorder) record() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file == nil {
		return
	}
	current := r.journal()
	text, _ := json.Marshal(current) // it has only strings and numbers
	// While a kill is likely, even an unchanged journal is written: its time becomes that of the crash.
	if bytes.Equal(text, r.written) && current.Kills == nil {
		return
	}
	padding := bytes.Repeat([]byte(" "), max(0, journalSize-len(text)))
	if _, err := r.file.WriteAt(slices.Concat(text, padding), 0); err == nil { // else the next sample tries again
		r.written = text
	}
}

// journal returns the present state; r.mu is held.
func (r *Recorder) journal() journal {
	memory := processMemory()
	out := journal{Process: r.process, Memory: memory - memory%memoryStep, Held: map[string]int64{}}
	for id := range r.jobs {
		if len(r.jobs) == 1 {
			out.Alone = id
		}
		held := max(r.queued[id], r.buffers[id]) // a large buffer may be in a queue
		out.Known += held
		if held >= memoryStep {
			out.Held[id] = held - held%memoryStep
		}
	}
	out.Known -= out.Known % memoryStep
	holders := slices.SortedFunc(maps.Keys(out.Held), func(a, b string) int {
		return cmp.Or(cmp.Compare(out.Held[b], out.Held[a]), cmp.Compare(a, b))
	})
	for _, id := range holders[min(len(holders), keptHolders):] {
		delete(out.Held, id)
	}
	if len(r.jobs) > 0 && mayBeKilled(memory) {
		out.Kills = readOOMKills()
	}
	return out
}
