package verify

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

// TestEveryChangedValueIsFound: in dense ranges, no two values have the same hash, as a key or beside one. So any change from one of
// them to another is a difference.
func TestEveryChangedValueIsFound(t *testing.T) {
	t.Parallel()
	const rows = 10_000
	single := func(format string) func(int) string {
		return func(i int) string { return fmt.Sprintf(format, i-rows/2) }
	}
	pair := func(format string) func(int) string {
		return func(i int) string { return fmt.Sprintf(format, i/100-50, i%100) }
	}
	for name, c := range map[string]struct {
		columns []string
		values  func(i int) string
	}{
		"integers":          {[]string{"a int"}, single(`"a":%d`)},
		"whole decimals":    {[]string{"a decimal(20,0)"}, single(`"a":"%d"`)},
		"amounts":           {[]string{"a decimal(10,2)"}, pair(`"a":"%d.%02d"`)},
		"wide decimals":     {[]string{"a decimal(38,24)"}, pair(`"a":"%d.%024d"`)},
		"pairs of integers": {[]string{"a int", "b bigint"}, pair(`"a":%d,"b":%d`)},
		"pairs of decimals": {[]string{"a decimal(9,1)", "b decimal(9,2)"}, pair(`"a":"%d","b":"0.%02d"`)},
		"pairs of texts":    {[]string{"a string", "b string"}, pair(`"a":"%d","b":"%d"`)},
		"lists":             {[]string{"a array<int>"}, pair(`"a":[%d,%d]`)},
	} {
		t.Run(name, func(t *testing.T) {
			s := transformtest.Schema(t, append(c.columns, "id int")...)
			batch := func(id func(int) int) []*record.Batch {
				lines := make([]string, rows)
				for i := range lines {
					lines[i] = fmt.Sprintf(`{%s,"id":%d}`, c.values(i), id(i))
				}
				return []*record.Batch{transformtest.Batch(t, s, "["+strings.Join(lines, ",")+"]")}
			}
			source := batch(func(i int) int { return i })
			shifted := batch(func(i int) int { return (i + 1) % rows })
			sameID := batch(func(int) int { return 0 })
			for _, keys := range [][]string{{"id"}, s.Names()[:len(c.columns)]} {
				table, err := New(s, s, nil, keys, true, 1)
				if err != nil {
					t.Fatal(err)
				}
				compared(t, table, source, shifted)
				if r := table.Result(); r.Differing != rows || r.Repeated != 0 {
					t.Errorf("by %v, %d of %d rows differ, and %d keys are repeated", keys, r.Differing, rows, r.Repeated)
				}
				table.source.hashBatch(table, sameID[0])
				seen := map[uint64]int{}
				for i, hash := range table.source.hashes {
					if other, taken := seen[hash]; taken {
						t.Fatalf("by %v, %s is taken for %s", keys, c.values(i), c.values(other))
					}
					seen[hash] = i
				}
			}
		})
	}
}
