package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// lineitemDigest is a query of DuckDB that sums a column of each type. The tools infer different types.
const lineitemDigest = `SELECT count(*), sum(l_orderkey), sum(l_extendedprice::decimal(15,2)), sum(l_shipdate::date - date '1992-01-01'),
sum(length(l_comment)) FROM '%s'`

// conversions compares seikan copy with Polars and DuckDB, all with their defaults, in alternating runs. The time to start Python and
// import them is taken off.
func (b *bench) conversions() error {
	if err := b.generate(b.sized(1_000_000)); err != nil {
		return err
	}
	inputs := map[string]string{"csv": b.input, "parquet": b.input + ".parquet", "jsonl": b.input + ".jsonl"}
	digest, err := b.duckQuery("COPY (FROM '%s') TO '%s'; COPY (FROM '%[1]s') TO '%[3]s'; %[4]s",
		b.input, inputs["parquet"], inputs["jsonl"], fmt.Sprintf(lineitemDigest, inputs["parquet"]))
	if err != nil {
		return err
	}
	names := map[string]string{"csv": "CSV", "parquet": "Parquet", "jsonl": "JSON Lines"}
	pairs := [][2]string{{"csv", "parquet"}, {"csv", "csv"}, {"csv", "jsonl"}, {"jsonl", "parquet"}, {"parquet", "csv"}, {"parquet", "parquet"}}
	if b.dueling() {
		for _, pair := range pairs {
			to := filepath.Join(b.dir, "converted."+pair[1])
			remove := func() error { return os.RemoveAll(to) }
			check := func() error { return expect(digest)(b.duckQuery(lineitemDigest, to)) }
			err = errors.Join(err, b.duelProgram(names[pair[0]]+" to "+names[pair[1]], remove, check, "copy", "-q", inputs[pair[0]], to))
		}
		return err
	}
	polarsStart, polarsErr := b.measure(nil, b.duck, "-c", "import polars")
	duckStart, duckErr := b.measure(nil, b.duck, "-c", "import duckdb")
	if err := errors.Join(polarsErr, duckErr); err != nil {
		return err
	}
	scan := map[string]string{"csv": "scan_csv(%q, try_parse_dates=True)", "parquet": "scan_parquet(%q)", "jsonl": "scan_ndjson(%q)"}
	sink := map[string]string{"csv": "sink_csv(%q)", "parquet": "sink_parquet(%q, compression='snappy')", "jsonl": "sink_ndjson(%q)"}
	b.printf("\n%s rows. Speed compares CPU time.\n\n", count(b.rows))
	b.printf("| Conversion | CPU time | Speed: DuckDB | Speed: Polars | Memory |\n|---|---|---|---|---|\n")
	fromParquet := map[string]target{"csv": parquetToCSV, "parquet": parquetToParquet}
	small := map[string]cost{}
	for _, pair := range pairs {
		from := inputs[pair[0]]
		to := filepath.Join(b.dir, "converted."+pair[1])
		tools := []struct {
			args  []string
			start cost
			runs  []cost
		}{
			{args: []string{b.bin, "copy", "-q", from, to}},
			{args: []string{b.duck, "-c", fmt.Sprintf("import polars; polars."+scan[pair[0]]+"."+sink[pair[1]], from, to)}, start: polarsStart},
			{args: []string{b.duck, "-c", fmt.Sprintf(`import duckdb; duckdb.sql("copy (from '%s') to '%s'")`, from, to)}, start: duckStart},
		}
		for round := range rounds {
			for i, t := range tools {
				c, err := b.once(func() error { return os.RemoveAll(to) }, t.args[0], t.args[1:]...)
				if err == nil && round == 0 {
					err = expect(digest)(b.duckQuery(lineitemDigest, to))
				}
				if err != nil {
					return fmt.Errorf("%s: %w", t.args, err)
				}
				c.cpu -= t.start.cpu
				tools[i].runs = append(t.runs, c)
			}
		}
		ours, polars := tools[0].runs, tools[1].runs
		b.printf("| %s to %s | %.2f s | %s | %s | %.0f MiB |\n", names[pair[0]], names[pair[1]], typical(ours).cpu,
			spread(ratios(tools[2].runs, ours, cpu)), spread(ratios(polars, ours, cpu)), typical(ours).rss)
		if pair[0] == "parquet" {
			b.figure(fromParquet[pair[1]], b.rows, ratios(ours, polars, cpu))
			small[pair[1]] = typical(ours)
		}
	}

	large := filepath.Join(b.dir, "large.parquet")
	if _, err := b.duckQuery("COPY (FROM read_parquet(list_transform(range(10), lambda i: '%s'))) TO '%s'", inputs["parquet"], large); err != nil {
		return err
	}
	for format, t := range fromParquet {
		to := filepath.Join(b.dir, "grown."+format)
		c, err := b.once(nil, b.bin, "copy", "-q", large, to)
		if err := cmp.Or(err, expect(10*b.rows)(b.duckQuery("SELECT count(*) FROM '%s'", to)), os.Remove(to)); err != nil {
			return err
		}
		b.grew(t, b.rows, small[format], c)
	}
	return nil
}
