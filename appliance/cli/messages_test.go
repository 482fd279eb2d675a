package cli_test

import (
	"path/filepath"
	"strconv"
	"testing"
)

func TestErrorsQuoteValuesAndColumnsAsTheyAre(t *testing.T) {
	b := newBench(t)
	out := filepath.Join(b.dir, "o.parquet")
	for value, target := range map[string]string{
		"dishes in the sink":  out,
		"please set password": "sqlite:" + filepath.Join(b.dir, "o.db") + "/o",
	} {
		in := b.file("a.csv", "id,cups in the sink\n1,"+value+"\n")
		b.run("copy", in, target, "--type", "cups in the sink=int").
			check(t, 1, nil, []string{`column "cups in the sink": ` + strconv.Quote(value) + " is not a valid"})
	}
}
