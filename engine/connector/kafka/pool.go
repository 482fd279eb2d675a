package kafka

import (
	"math/bits"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// recordPool reuses slices of records. They are larger than a typical message and full of pointers, so that allocating them keeps
// the garbage collector busy.
type recordPool struct {
	classes [bits.UintSize]sync.Pool // class i has slices with a capacity of at least 1<<i
}

var _ kgo.PoolRecords = (*recordPool)(nil)

// spareRecords is shared by all readers and writers.
var spareRecords recordPool

// GetRecords implements kgo.PoolRecords. It returns n zero records.
func (p *recordPool) GetRecords(n int) []kgo.Record {
	class := bits.Len(uint(max(n, 1) - 1))
	if spare, ok := p.classes[class].Get().(*[]kgo.Record); ok {
		return (*spare)[:n]
	}
	return make([]kgo.Record, n, 1<<class)
}

// PutRecords implements kgo.PoolRecords. Nobody may use the records afterwards.
func (p *recordPool) PutRecords(records []kgo.Record) {
	clear(records)
	p.classes[bits.Len(uint(cap(records)))-1].Put(&records)
}
