package fit

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func TestRezoneConvertsTimestampsAtAnyDepth(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	local := record.Of(record.Timestamp)
	for format, typ := range map[string]record.Type{
		"%q":         local,
		"[null,%q]":  record.ArrayOf(record.Type{Kind: record.Timestamp, Scale: 9}),
		`{"k":[%q]}`: record.MapOf(record.Of(record.String), record.ArrayOf(local)),
	} {
		b := array.NewBuilder(memory.DefaultAllocator, typ.Arrow())
		for _, at := range []string{"2000-01-01T00:00:00", "2024-01-01T08:00:00", "2024-07-01T08:00:00"} {
			if err := textvalue.JSONAppender(typ, textvalue.Options{})(b, fmt.Appendf(nil, format, at)); err != nil {
				t.Fatal(err)
			}
		}
		out := Rezone(array.NewSlice(b.NewArray(), 1, 3), time.FixedZone("", 8*3600), berlin)
		for row, want := range []string{"2024-01-01T01:00:00", "2024-07-01T02:00:00"} {
			if got := string(textvalue.AppendJSON(nil, typ, out, row)); got != fmt.Sprintf(format, want) {
				t.Errorf("%s: got %s, want %s", typ, got, want)
			}
		}
	}
}

func TestRezoneKeepsSpecialValues(t *testing.T) {
	special := []arrow.Timestamp{math.MinInt64, math.MaxInt64, arrow.Timestamp(zeroDate*1e6 + 1)}
	b := array.NewBuilder(memory.DefaultAllocator, record.Of(record.Timestamp).Arrow()).(*array.TimestampBuilder)
	b.AppendValues(special, nil)
	out := Rezone(b.NewArray(), time.UTC, time.FixedZone("", 3600)).(*array.Timestamp)
	for row, want := range special {
		if out.Value(row) != want {
			t.Errorf("%d became %d", want, out.Value(row))
		}
	}
}

func TestOnlyTheRepeatedHourIsAmbiguous(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	local := record.Of(record.Timestamp)
	for at, want := range map[string]bool{
		"2024-10-27T01:59:59": true,
		"2024-10-27T02:00:00": false,
		"2024-10-27T02:59:59": false,
		"2024-10-27T03:00:00": true,
		"2024-03-31T03:00:00": true,
	} {
		if got := Unambiguous(berlin)(fromJSON(t, local.Arrow(), `["`+at+`"]`), 0); got != want {
			t.Errorf("%s: unambiguous = %v", at, got)
		}
	}
}
