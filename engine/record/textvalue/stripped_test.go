package textvalue

import (
	"testing"

	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// The texts are those of Java's BigDecimal.valueOf(unscaled, scale).stripTrailingZeros().toString().
func TestStrippedDecimalsAreSpelledAsInJava(t *testing.T) {
	for _, c := range []struct {
		unscaled int64
		scale    int
		want     string
	}{
		{0, 2, "0"}, {10050, 2, "100.5"}, {-700, 2, "-7"}, {120000, 2, "1.2E+3"}, {-70, 0, "-7E+1"}, {7, 0, "7"},
		{100, 8, "0.000001"}, {120, 9, "1.2E-7"}, {-1, 2, "-0.01"},
	} {
		if got := string(appendStripped([]byte(":"), decimal128.FromI64(c.unscaled), c.scale)); got != ":"+c.want {
			t.Errorf("%d with scale %d = %s, want %s", c.unscaled, c.scale, got, c.want)
		}
	}
}
