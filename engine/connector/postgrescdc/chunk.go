package postgrescdc

import (
	"seikan/engine/connector/framework/cdc"
)

// chunk has events that were received together. It owns their rows.
type chunk struct {
	events []cdc.Event
	bytes  []byte
	values [][]byte
	size   int

	described []described // relations among the events

	// What the log does not have, or not as the decoder takes it, see complete.go.
	missing    []incompleteUpdate
	foreign    []unconverted
	uncomputed []uncomputedChange
}

// described says that from an event on, the rows of a table have another layout.
type described struct {
	event, table int
	layout       *layout
}

// When a chunk is complete, even if more has arrived.
const (
	chunkEvents = 1024
	chunkBytes  = 256 << 10
)

func (c *chunk) full() bool { return len(c.events) >= chunkEvents || c.size >= chunkBytes }

// reset makes room for other events.
func (c *chunk) reset() {
	clear(c.events)
	clear(c.values)
	*c = chunk{events: c.events[:0], bytes: c.bytes[:0], values: c.values[:0], described: c.described[:0],
		missing: c.missing[:0], foreign: c.foreign[:0], uncomputed: c.uncomputed[:0]}
	if cap(c.bytes) > 2*chunkBytes { // of a large value
		c.bytes = nil
	}
}

// keep copies a message, which is overwritten by the next one.
func (c *chunk) keep(message []byte) []byte {
	c.size += len(message)
	return append(reserveInSlab(&c.bytes, len(message), chunkBytes), message...)
}

// row returns a row for so many values.
func (c *chunk) row(columns int) [][]byte {
	r := reserveInSlab(&c.values, columns, 8*chunkEvents)
	return r[:columns]
}

// reserveInSlab reserves n places at the end of a slab, or of a new one if it is full. The old one stays with those that use it.
func reserveInSlab[T any](slab *[]T, n, size int) []T {
	if cap(*slab)-len(*slab) < n {
		*slab = make([]T, 0, max(size, n))
	}
	at := len(*slab)
	*slab = (*slab)[:at+n]
	return (*slab)[at : at : at+n]
}
