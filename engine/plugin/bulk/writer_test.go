package bulk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// TestChangesSurviveFailures applies random changes to a target that fails single changes and whole requests.
func TestChangesSurviveFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		changes := rand.New(rand.NewPCG(1, 1))
		failures := rand.New(rand.NewPCG(2, 2))
		got, want := map[string]string{}, map[string]string{}
		keyOf := func(ordinal int64) string { return fmt.Sprint(ordinal * ordinal % 61) }
		sink := &Sink{MaxRows: 16, Encode: func(b *record.Batch) (Encoder, error) {
			return func(dst []byte, row int, remove bool) (Change, error) {
				return Change{Key: keyOf(b.Ordinal(row)), Data: fmt.Append(dst, b.Ordinal(row), remove)}, nil
			}, nil
		}}
		sink.Open = SendFunc(func(_ context.Context, sent []Change) error {
			for i, c := range sent {
				switch n := failures.IntN(40); {
				case n == 0:
					return io.ErrUnexpectedEOF
				case n < 8:
					sent[i].Err = errors.New("busy")
				default:
					got[c.Key] = string(c.Data)
				}
			}
			return nil
		}).Open
		w, _ := sink.Join([]plugin.Sink{sink}).Writer(t.Context(), plugin.Task{}, nil)
		defer w.Close()
		for from := int64(0); from < 5000; from += 50 {
			b := plugintest.Batch(plugintest.Schema(), "s", from, from+50)
			for row := range b.Rows() {
				kind := record.Insert
				if changes.IntN(2) == 1 {
					kind = record.Delete
				}
				b.Kinds = append(b.Kinds, kind)
				want[keyOf(b.Ordinal(row))] = fmt.Sprint(b.Ordinal(row), b.Kinds[row] == record.Delete)
			}
			written := w.Write(t.Context(), 0, b)
			b.Release()
			if _, err := w.Prepare(t.Context(), record.Barrier{}); cmp.Or(written, err) != nil || !maps.Equal(got, want) || w.(*writer).Buffered(0) != 0 {
				t.Fatalf("after row %d: %v, %v\n got %v\nwant %v", from+50, written, err, got, want)
			}
		}
	})
}

func TestAWriterIsQuiescentWithoutARequestInFlight(t *testing.T) {
	sink := &Sink{MaxRows: 2, Encode: func(*record.Batch) (Encoder, error) {
		return func(dst []byte, _ int, _ bool) (Change, error) { return Change{Data: append(dst, 'x')}, nil }, nil
	}}
	sink.Open = SendFunc(func(context.Context, []Change) error { return nil }).Open
	opened, err := plugin.OpenWriter(t.Context(), sink, plugin.Task{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	w := opened.(*writer)
	b := plugintest.Batch(plugintest.Schema(), "s", 0, 1)
	defer b.Release()
	if err := w.Write(t.Context(), 0, b); err != nil || !w.Quiescent() {
		t.Errorf("not quiescent with a buffered row: %v", err)
	}
	if err := w.Write(t.Context(), 0, b); err != nil || w.Quiescent() {
		t.Errorf("quiescent during a request: %v", err)
	}
	if err := w.Flush(t.Context()); err != nil || !w.Quiescent() {
		t.Errorf("not quiescent after a flush: %v", err)
	}
}

func TestErrorOfARowNamesItsKey(t *testing.T) {
	b := plugintest.Batch(plugintest.Schema(), "s", 4711, 4712)
	defer b.Release()
	sink := &Sink{Name: "orders", KeyColumns: []int{0}}
	m := advice.Of(sink.rowError(Change{batch: b, Err: advice.Errorf("too long")}))
	start := "orders: too long (key " + b.Schema.Columns[0].Name + " = "
	if got := m.Error(); got != start+b.Data.Column(0).ValueStr(0)+")" {
		t.Errorf("an operator reads %q", got)
	}
	if got := m.WithoutRows().Error(); got != start+"[withheld])" {
		t.Errorf("a viewer reads %q", got)
	}
}
