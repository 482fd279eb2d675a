package kafka

import (
	"bytes"
	"context"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/format/delimited"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The pools are shared by all readers and writers. Records are larger than a typical message and full of pointers, so each garbage
// collection is expensive, and the bytes of the messages would cause most of them.
var (
	fetchedRecords recordPool
	spareRecords   slicePool[kgo.Record] // of writers; all zero
	spareBytes     slicePool[byte]
)

// slicePool reuses slices. It has four sizes for each power of two.
type slicePool[T any] struct {
	classes [4 * bits.UintSize]sync.Pool // class i has slices with a capacity of at least classSize(i)
}

// classOf returns the largest class whose size is at most n.
func classOf(n int) int {
	shift := max(bits.Len(uint(n))-3, 0)
	return 4*shift + n>>shift
}

func classSize(class int) int {
	shift := max(class/4-1, 0)
	return (class - 4*shift) << shift
}

// get returns n values, as their last user left them.
func (p *slicePool[T]) get(n int) []T {
	class := classOf(max(n-1, 0)) + 1
	if spare, ok := p.classes[class].Get().(*[]T); ok {
		return (*spare)[:n]
	}
	return make([]T, n, classSize(class))
}

// put takes over a slice with its whole capacity.
func (p *slicePool[T]) put(values []T) {
	if cap(values) > 0 {
		p.classes[classOf(cap(values))].Put(&values)
	}
}

// recordPool has the records of fetches. The client clears and overwrites them.
type recordPool struct{ slicePool[kgo.Record] }

var _ kgo.PoolRecords = (*recordPool)(nil)

// GetRecords implements kgo.PoolRecords.
func (p *recordPool) GetRecords(n int) []kgo.Record { return p.get(n) }

// PutRecords implements kgo.PoolRecords.
func (p *recordPool) PutRecords(records []kgo.Record) { p.put(records) }

// copyingFormats have decoders that copy what they need of a message, so no row, error or cache refers to its bytes.
var copyingFormats = []string{"json", "text", "csv", "native"}

// pools returns the options with which a reader's client reuses the memory of recycled records.
func (s *source) pools() []kgo.Opt {
	if slices.ContainsFunc(s.tables, func(t *table) bool { return !t.copies }) {
		return []kgo.Opt{kgo.WithPools(&fetchedRecords)}
	}
	buffers := &decompressionPool{}
	return []kgo.Opt{kgo.WithPools(&fetchedRecords, buffers), kgo.WithHooks(buffers)}
}

// decompressionPool has the buffers for decompressed batches. Not every codec states their size, so it is estimated from earlier ones.
type decompressionPool struct{ compressed, plain atomic.Int64 }

var _ kgo.PoolDecompressBytes = (*decompressionPool)(nil)

// largestEstimate limits the waste if a batch is compressed far less than earlier ones. The client grows a buffer that is too small.
const largestEstimate = 4 << 20

// OnFetchBatchRead implements kgo.HookFetchBatchRead.
func (p *decompressionPool) OnFetchBatchRead(_ kgo.BrokerMetadata, _ string, _ int32, m kgo.FetchBatchMetrics) {
	if m.CompressionType != 0 {
		p.compressed.Add(int64(m.CompressedBytes))
		p.plain.Add(int64(m.UncompressedBytes))
	}
}

// GetDecompressBytes implements kgo.PoolDecompressBytes.
func (p *decompressionPool) GetDecompressBytes(compressed []byte, codec kgo.CompressionCodecType) []byte {
	const margin = 1.04
	ratio := float64(p.plain.Load()) / float64(max(p.compressed.Load(), 1))
	size := int(min(float64(len(compressed))*ratio*margin, largestEstimate))
	if codec == kgo.CodecGzip || codec == kgo.CodecLz4 { // they are read into a bytes.Buffer
		size += bytes.MinRead
	}
	return spareBytes.get(size)
}

// PutDecompressBytes implements kgo.PoolDecompressBytes.
func (*decompressionPool) PutDecompressBytes(buffer []byte) { spareBytes.put(buffer) }

// pooledEncoder encodes into spareBytes if the format can.
type pooledEncoder struct {
	format plugin.MessageEncoder
	buffer []byte // of the last batch, or nil
}

// Encode implements plugin.MessageEncoder.
func (e *pooledEncoder) Encode(ctx context.Context, b *record.Batch, messages []plugin.Message) (map[int]error, error) {
	into, ok := e.format.(*delimited.MessageEncoder)
	if !ok {
		return e.format.Encode(ctx, b, messages)
	}
	e.buffer = spareBytes.get(into.ExpectedSize(b))
	return into.EncodeInto(e.buffer, b, messages), nil
}

// outgoing are the messages of a batch.
type outgoing struct {
	records []kgo.Record
	values  []byte // see pooledEncoder.buffer
}

// recycle is called once Kafka has all messages. Until then, the client may send any of them again.
func (o outgoing) recycle() {
	clear(o.records)
	spareRecords.put(o.records)
	spareBytes.put(o.values)
}
