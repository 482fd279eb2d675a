// Package crash finds the job that has crashed a node. A [Recorder] leaves evidence on disk while the process runs
// (recorder.go), and [Previous] reads it when the node starts again. Start reading at Previous. allocator.go traces
// large buffers to their jobs, and kernel.go detects that the kernel has killed a process for lack of memory.
//
// A job that is blamed repeatedly fails, so a job must never be blamed for a regular stop, a signal from outside, or
// merely because it shared the node with the job that exhausted the memory.
package crash

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/lazyregexp"
)

// The files of the evidence.
const (
	outputFile  = "crash-output"  // what the Go runtime prints when it ends the process
	journalFile = "crash-journal" // a journal as JSON
)

// Cause is why a crash points to a job.
type Cause int

// The causes.
const (
	Panic      Cause = iota + 1 // in a goroutine of the job; fatal errors of the runtime count, too
	RanAlone                    // memory was exhausted, and no other job ran
	HeldMemory                  // memory was exhausted, and the job held the most of it
)

// Crash is an end of a process that points to a job.
type Crash struct {
	Process string // identifies the process that has ended
	JobID   string
	Cause   Cause
	At      time.Time
	Stack   string // empty if the kernel has killed the process
}

// journal is what a process has last recorded about itself.
type journal struct {
	Process string           `json:"process"`
	Alone   string           `json:"alone,omitempty"` // the job, if only one runs
	Held    map[string]int64 `json:"held,omitempty"`  // bytes, of the jobs that hold the most
	Memory  int64            `json:"memory"`          // bytes of the whole process
	Known   int64            `json:"known"`           // the part of Memory whose job is known
	// Kills is set only while the process uses so much memory that the kernel may kill it.
	Kills *oomKills `json:"kills,omitempty"`
}

// Previous returns the crash of the process that has last recorded in dir, if it points to a job. Call it before
// Recorder.Start.
func Previous(dir string) (Crash, bool) {
	var last journal
	text, written := readEvidence(filepath.Join(dir, journalFile))
	if json.Unmarshal(text, &last) != nil {
		return Crash{}, false
	}
	output, printed := readEvidence(filepath.Join(dir, outputFile))
	out := blame(last, string(output), readOOMKills())
	out.Process = last.Process
	out.At = written
	if len(output) > 0 {
		out.At = printed
	}
	return out, out.JobID != ""
}

// readEvidence returns a file and when it was written, or nothing.
func readEvidence(path string) ([]byte, time.Time) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, time.Time{}
	}
	text, _ := os.ReadFile(path) // a file that cannot be read proves nothing
	return text, info.ModTime()
}

var (
	// goroutineHeader matches the first line of a stack. Goroutine 0 is the runtime's own.
	goroutineHeader = lazyregexp.New(`(?m)^goroutine [1-9].*[\]}]:$`)
	// jobLabel matches {job: 7}, and also labels:{"job": "7"} in the crash of a program that Go 1.26 built.
	jobLabel = lazyregexp.New(`[{ ]"?` + label + `"?: "?([^",}]*)`)
	// outOfMemory matches the functions in which the runtime gives up for lack of memory. It does not copy its message
	// to the crash output.
	outOfMemory = lazyregexp.New(`(?m)^runtime\.throw\(.*\n.*\nruntime\.(sysMap|sysUsed|\(\*mcache\)\.|\(\*mheap\)\.sysAlloc|\(\*pageAlloc\)\.grow|` +
		`persistentalloc|stackalloc|stackpoolalloc|newArenaMayUnlock|getempty|recordspan)`)
	allocation = lazyregexp.New(`(?m)^runtime\.mallocgc\(0x([0-9a-f]{1,12}),`)
)

// blame returns the job that a crash points to, with the cause; JobID is empty if there is none. output is what the
// runtime has printed, and now is the kernel's count after the crash.
func blame(last journal, output string, now *oomKills) Crash {
	if output == "" {
		if !now.roseSince(last.Kills) { // any other kill, or a regular stop
			return Crash{}
		}
		return last.blameForMemory(nil)
	}
	if sentSignal(output) {
		return Crash{}
	}
	stack := firstStack(output)
	if !outOfMemory.MatchString(stack) {
		return Crash{JobID: jobOf(stack), Cause: Panic, Stack: stack}
	}
	out := last.blameForMemory(pendingAllocations(output))
	out.Stack = stack
	return out
}

// sentSignal reports whether the runtime has printed its stacks because of a signal from outside, such as a watchdog's
// SIGABRT.
func sentSignal(output string) bool {
	faultInC := strings.HasPrefix(output, "SIGSEGV") && strings.Contains(output, "signal arrived during cgo execution")
	return strings.HasPrefix(output, "SIG") && !faultInC
}

// firstStack returns the output up to the end of the goroutine that has crashed.
func firstStack(output string) string {
	headers := goroutineHeader.FindAllStringIndex(output, 2)
	if len(headers) < 2 {
		return output
	}
	return output[:headers[1][0]]
}

// jobOf returns the job of the first goroutine in a stack, or "".
func jobOf(stack string) string {
	found := jobLabel.FindStringSubmatch(goroutineHeader.FindString(stack))
	if found == nil {
		return ""
	}
	return found[1]
}

// pendingAllocations returns how many bytes each job was allocating when the runtime printed its stacks.
func pendingAllocations(output string) map[string]int64 {
	out := map[string]int64{}
	for stack := range strings.SplitSeq(output, "\n\n") {
		id := jobOf(stack)
		size := allocation.FindStringSubmatch(stack)
		if id != "" && size != nil {
			bytes, _ := strconv.ParseInt(size[1], 16, 64) // the expression limits the digits
			out[id] += bytes
		}
	}
	return out
}

// hugeRequest is a size that no job with ordinary rows allocates at once.
const hugeRequest = 32 << 20

// blameForMemory returns the job that has exhausted the memory. What a job was allocating counts as held.
func (j journal) blameForMemory(requested map[string]int64) Crash {
	if j.Alone != "" {
		return Crash{JobID: j.Alone, Cause: RanAlone}
	}
	var largest string
	var most int64
	candidates := slices.Concat(slices.Sorted(maps.Keys(j.Held)), slices.Sorted(maps.Keys(requested)))
	for _, id := range candidates {
		if held := j.Held[id] + requested[id]; held > most {
			largest = id
			most = held
		}
	}
	// Memory inside a driver cannot be traced to its job. If there is much of it, the job that is known to hold the
	// most may only have shared the node.
	untraced := j.Memory - j.Known
	significant := 3*most >= untraced || requested[largest] >= hugeRequest
	if most < memoryStep || !significant {
		return Crash{}
	}
	return Crash{JobID: largest, Cause: HeldMemory}
}
