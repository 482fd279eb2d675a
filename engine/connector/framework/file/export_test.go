package file

import "seikan/engine/plugin"

// MaxDescriptors is how many files a writer may have open, including those being synced.
const MaxDescriptors = maxOpen + syncsAtOnce

// LimitMemory replaces the limits maxBuffered and maxIdle of a writer.
func LimitMemory(w plugin.Writer, buffered, idle int64) {
	b := w.(*joinedWriter).budget
	b.maxBuffered, b.maxIdle = buffered, idle
}
