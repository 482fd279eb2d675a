package clickhouse

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

// endOfStream is the last message of a complete Arrow stream.
var endOfStream = []byte{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0}

// tail keeps the end of a response. An error during a query arrives there, after the status 200.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	const size = 16 << 10
	*t = append(*t, p[max(len(p)-size, 0):]...)
	if len(*t) > 2*size {
		*t = slices.Delete(*t, 0, len(*t)-size)
	}
	return len(p), nil
}

// read sends only the settings that planning has found changeable, because a read-only user may change none.
func (s *source) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	t := s.find(split.Table)
	sql := t.query + string(split.Data)
	if out.Task.First > 0 {
		sql += fmt.Sprint(" LIMIT ", out.Task.First)
	}
	var body io.ReadCloser
	err := retry.Outage(out.Task.Log).Do(ctx, func() (err error) {
		body, err = s.client.open(ctx, sql+t.settings+" FORMAT ArrowStream", nil)
		return err
	})
	if err != nil {
		return err
	}
	defer body.Close()
	var end tail
	stream := bufio.NewReaderSize(io.TeeReader(body, &end), 64<<10)
	var r *ipc.Reader
	for err == nil {
		if next, _ := stream.Peek(4); !bytes.Equal(next, endOfStream[:4]) { // the library would take text for the size of a message
			err = io.ErrUnexpectedEOF
		} else if r == nil {
			r, err = ipc.NewReader(stream)
		} else if !r.Next() {
			err = cmp.Or(r.Err(), io.EOF)
		} else if failed := t.emit(r.RecordBatch(), out); failed != nil {
			return failed
		}
	}
	rest, broken := io.Copy(io.Discard, io.LimitReader(stream, 1<<20))
	if err == io.EOF && broken == nil && rest == 0 && bytes.HasSuffix(end, endOfStream) {
		return nil
	}
	return cmp.Or(exception(end), advice.Errorf("the result of table %s is incomplete: %w",
		advice.Table(split.Table), cmp.Or(broken, err)))
}

func (t *sourceTable) emit(data arrow.RecordBatch, out *scan.Output) error {
	rejected := map[int]error{}
	columns := make([]arrow.Array, len(t.columns))
	for i := range t.columns {
		from, err := record.FromArrow(data.Column(i).DataType())
		if err != nil {
			return retry.Permanent(advice.Errorf("column %s: %w", advice.Column(t.columns[i].Name), err))
		}
		columns[i], _ = t.columns[i].Convert(data.Column(i), from, func(row int, err error) { rejected[row] = err })
		defer columns[i].Release()
	}
	return out.EmitRows(record.NewBatch(t.schema, array.NewRecordBatch(t.schema.Arrow(), columns, data.NumRows())), rejected, nil)
}
