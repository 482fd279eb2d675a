package pgbinary

import (
	"encoding/hex"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/record"
)

func TestDecimalsKeepEveryDigit(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		precision := 1 + r.IntN(38)
		typ := record.DecimalOf(precision, r.IntN(precision+1))
		b := builder(typ).(*array.Decimal128Builder)
		for range 50 {
			digits := make([]byte, 1+r.IntN(precision))
			for i := range digits {
				digits[i] = "0000123456789"[r.IntN(13)]
			}
			n, err := decimal128.FromString(string(digits), int32(precision), 0)
			if err != nil {
				t.Fatal(err)
			}
			if r.IntN(2) == 0 {
				n = n.Negate()
			}
			b.Append(n)
		}
		b.AppendNull()
		want := b.NewArray()
		got, err := transfer(t, typ, want, numericOID, int32(typ.Precision<<16|typ.Scale)+4)
		if err != nil {
			t.Fatal(typ, err)
		}
		if !array.Equal(want, got) {
			t.Fatalf("%s: %s became %s", typ, want, got)
		}
	}
}

func TestADamagedNumericIsAnError(t *testing.T) {
	t.Parallel()
	for _, damaged := range []string{
		"0001000000000000ffff",                 // a digit above 9999
		"000200000000000200012710",             // the same after the point
		"000500040000000000012710000100010001", // the same in a long value
		"00010000123400000001",                 // an unknown sign
		"0000000080000000",                     // the same without digits
		"00020000000000000001",                 // a missing digit
	} {
		v, err := hex.DecodeString(damaged)
		if err != nil {
			t.Fatal(err)
		}
		if got := decode(t, numericOID, (30<<16|2)+4, v); !strings.Contains(got, "damaged numeric") {
			t.Errorf("%s as a decimal: %s", damaged, got)
		}
		if got, err := AppendNumeral(nil, v, 0); err == nil || !strings.Contains(err.Error(), "damaged numeric") {
			t.Errorf("%s as text: %s, %v", damaged, got, err)
		}
	}
}
