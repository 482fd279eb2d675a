package textvalue

import (
	"bytes"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"
)

func TestPrintersAgreeWithTheStandardLibrary(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for range 300_000 {
		n := r.Uint64() >> r.IntN(64)
		if got := AppendUint([]byte("x"), n); string(got) != "x"+strconv.FormatUint(n, 10) {
			t.Fatalf("%d is printed as %s", n, got)
		}
		f := float64(n) / exact[r.IntN(12)] * float64(1-2*r.IntN(2))
		if got, want := AppendDouble(nil, f), appendFloat(nil, f, 64); !bytes.Equal(got, want) {
			t.Fatalf("%s is printed as %s", want, got)
		}
	}
	var got, want []byte
	for at := time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC); at.Year() <= 10000; at = at.Add(24 * time.Hour) {
		got = AppendDate(got[:0], int32(at.Unix()/secondsADay), DateDash)
		want = at.AppendFormat(want[:0], time.DateOnly)
		if !bytes.Equal(got, want) {
			t.Fatalf("%s is printed as %s", want, got)
		}
	}
}
