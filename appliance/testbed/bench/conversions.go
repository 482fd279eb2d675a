package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// conversions compares seikan copy with Polars and DuckDB, all with their defaults, in alternating runs. The time to start Python and
// import them is taken off.
func (b *bench) conversions() error {
	if err := b.installDuckDB(); err != nil {
		return err
	}
	inputs := map[string]string{"csv": b.input, "parquet": b.input + ".parquet", "jsonl": b.input + ".jsonl"}
	duck := func(from, to string) string {
		return fmt.Sprintf(`import duckdb; duckdb.sql("copy (from '%s') to '%s'")`, from, to)
	}
	if _, err := b.once(nil, b.duck, "-c", duck(b.input, inputs["parquet"])+"\n"+duck(b.input, inputs["jsonl"])); err != nil {
		return err
	}
	scan := map[string]string{"csv": "scan_csv(%q, try_parse_dates=True)", "parquet": "scan_parquet(%q)", "jsonl": "scan_ndjson(%q)"}
	sink := map[string]string{"csv": "sink_csv(%q)", "parquet": "sink_parquet(%q, compression='snappy')", "jsonl": "sink_ndjson(%q)"}
	fmt.Printf("\n%d rows\n\n| conversion | CPU s | Polars | DuckDB | against the faster | peak MiB |\n|---|---|---|---|---|---|\n", b.rows)
	for _, pair := range [][2]string{{"csv", "parquet"}, {"csv", "csv"}, {"csv", "jsonl"}, {"parquet", "csv"}, {"parquet", "parquet"}, {"jsonl", "parquet"}} {
		from := inputs[pair[0]]
		to := filepath.Join(b.dir, "converted."+pair[1])
		commands := [][]string{{b.bin, "copy", "-q", from, to},
			{b.duck, "-c", fmt.Sprintf("import polars; polars."+scan[pair[0]]+"."+sink[pair[1]], from, to)}, {b.duck, "-c", "import polars"},
			{b.duck, "-c", duck(from, to)}, {b.duck, "-c", "import duckdb"}}
		cpu, peak := make([][]float64, len(commands)), 0.0
		for range runs {
			for i, command := range commands {
				c, err := b.once(func() error { return os.RemoveAll(to) }, command[0], command[1:]...)
				if err != nil {
					return err
				}
				cpu[i] = append(cpu[i], c.cpu)
				if i == 0 {
					peak = max(peak, c.rss)
				}
			}
		}
		ours := median(cpu[0])
		polars := median(cpu[1]) - median(cpu[2])
		duckDB := median(cpu[3]) - median(cpu[4])
		fmt.Printf("| %s to %s | %.2f | %.2f | %.2f | %.2f | %.0f |\n", pair[0], pair[1], ours, polars, duckDB, ours/min(polars, duckDB), peak)
	}
	return nil
}
