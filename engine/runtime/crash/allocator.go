package crash

import (
	"runtime"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow/memory"
)

// largeBuffer is the size from which a buffer is traced to its job. Ordinary batches are smaller, and count while they
// are queued.
const largeBuffer = 4 << 20

// active is the Recorder of this process, or nil.
var active atomic.Pointer[Recorder]

func init() { memory.DefaultAllocator = tracingAllocator{memory.DefaultAllocator} }

// tracingAllocator counts large Arrow buffers as held by the job whose goroutine allocates them, until they are collected.
type tracingAllocator struct{ memory.Allocator }

func (a tracingAllocator) Allocate(size int) []byte {
	buffer := a.Allocator.Allocate(size)
	if size >= largeBuffer {
		active.Load().trace(buffer)
	}
	return buffer
}

func (a tracingAllocator) Reallocate(size int, old []byte) []byte {
	if size <= cap(old) {
		return old[:size]
	}
	buffer := a.Allocate(size)
	copy(buffer, old)
	return buffer
}

// trace records a buffer before it is filled, which is when the kernel would kill the process.
func (r *Recorder) trace(buffer []byte) {
	if r == nil {
		return
	}
	header := make([]byte, 512)
	id := jobOf(string(header[:runtime.Stack(header, false)]))
	if id == "" {
		return
	}
	size := int64(len(buffer))
	runtime.AddCleanup(&buffer[0], func(id string) { r.addBuffer(id, -size) }, id)
	r.addBuffer(id, size)
	r.record()
}

func (r *Recorder) addBuffer(jobID string, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.buffers[jobID] += bytes
	if r.buffers[jobID] == 0 {
		delete(r.buffers, jobID)
	}
}
