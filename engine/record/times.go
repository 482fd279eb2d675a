package record

import (
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// SetTimes sets the event time of each row, in milliseconds since 1970, and its delay until now. It takes over events.
func (b *Batch) SetTimes(events []int64, now time.Time) {
	if len(events) == 0 {
		return
	}
	delays := make([]int64, len(events))
	for i, e := range events {
		delays[i] = now.UnixMilli() - e
	}
	b.Events = &TimeRange{Min: time.UnixMilli(slices.Min(events)), Max: time.UnixMilli(slices.Max(events))}
	b.Meta = map[string]arrow.Array{EventTime: int64s(events), Delay: int64s(delays)}
}

func int64s(values []int64) arrow.Array {
	buffers := []*memory.Buffer{nil, memory.NewBufferBytes(arrow.Int64Traits.CastToBytes(values))}
	data := array.NewData(arrow.PrimitiveTypes.Int64, len(values), buffers, nil, 0, 0)
	defer data.Release()
	return array.NewInt64Data(data)
}
