package pgbinary

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

func TestNumericsAreRoundedIfThatIsAllowed(t *testing.T) {
	t.Parallel()
	typ := record.DecimalOf(4, 2)
	table := &record.Schema{
		Columns:    []record.Column{{Name: "k", Type: typ}, {Name: "v", Type: typ}},
		PrimaryKey: &record.PrimaryKey{Columns: []string{"k"}},
	}
	for _, c := range []struct {
		column    int
		hex, want string
		reports   int
	}{
		{1, "000200000000000300010032", "1.01", 1},                                // 1.005
		{1, "000200004000000300010032", "-1.01", 1},                               // -1.005
		{1, "00020000000000040001094b", "1.24", 1},                                // 1.2379
		{1, "000200000000000200010d48", "1.34", 0},                                // exact
		{1, "000200000000000300632706", "more than 2 digits before the point", 0}, // 99.999
		{0, "000200000000000300010032", "set rounding = ALLOW", 0},
	} {
		v, err := hex.DecodeString(c.hex)
		if err != nil {
			t.Fatal(err)
		}
		reports := 0
		rounded := Rounding(func(report.Difference) { reports++ }, table, c.column)
		d, err := NewDecoder([]Column{{OID: numericOID, Type: typ, Rounded: rounded}}, []array.Builder{builder(typ)})
		if err != nil {
			t.Fatal(err)
		}
		err = d.Row([][]byte{v})
		columns, _ := d.Build()
		got := columns[0].ValueStr(0)
		if (got != c.want && (err == nil || !strings.Contains(err.Error(), c.want))) || reports != c.reports {
			t.Errorf("%s: %s, %v and %d reports, want %s", c.hex, got, err, reports, c.want)
		}
	}
}
