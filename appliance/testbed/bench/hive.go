package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
)

// hive compares the CPU time of the Hive sink with that of LocalFile, which writes the same files.
func (b *bench) hive() error {
	rows := b.sized(500_000)
	input := filepath.Join(b.dir, "hive.parquet")
	generate := fmt.Sprintf(`COPY (SELECT id, (id %% 9973)::int customer, 'customer-' || hash(id) %% 10000000 AS name, 'city' || id %% 12 city, (id %% 90000 / 100)::decimal(12,2) amount,
id / 7 score, id %% 2 = 0 paid, date '2022-01-01' + (id %% 900)::int shipped, make_timestamp(1700000000000000 + id * 1000000) ordered, md5(id::text) note FROM range(%d) t(id)) TO '%s'`, rows, input)
	if _, err := b.duckQuery("%s", generate); err != nil {
		return err
	}
	b.printf("\n%s rows\n\n| Hive table | CPU s | peak MiB | CPU speed against LocalFile |\n|---|---|---|---|\n", count(rows))
	const parquet = "parquet, compress_codec = snappy, parquet_avro_write_timestamp_as_int96 = true"
	for i, c := range []struct {
		name, format string
		partitioned  bool
	}{{"Parquet", parquet, false}, {"Parquet, 12 partitions", parquet + ", partition_by = [city]", true}, {"ORC", "orc, compress_codec = snappy", false}, {"text", "text", false}} {
		job := func(name, sink string) (string, error) {
			return b.job(name, fmt.Sprintf("env {}\nsource { LocalFile { path = %q, file_format_type = parquet } }\nsink { %s, data_save_mode = DROP_DATA, file_format_type = %s } }", input, sink, c.format))
		}
		toHive, hiveErr := job("hive", fmt.Sprintf(`Hive { metastore_uri = %q, table_name = "default.t%d"`, b.env["HIVE_METASTORE_URI"], i))
		toFiles, err := job("files", fmt.Sprintf("LocalFile { path = %q, have_partition = %t", filepath.Join(b.dir, fmt.Sprint("hive", i)), c.partitioned))
		if b.dueling() {
			if err := cmp.Or(err, hiveErr, b.duelProgram("Hive, "+c.name, nil, nil, "run", "-q", toHive)); err != nil {
				return err
			}
			continue
		}
		var own racer
		var ratios []float64
		keep := func() error { return nil }
		for err = cmp.Or(err, hiveErr); len(ratios) < rounds && err == nil; {
			files, filesErr := b.once(keep, b.bin, "run", "-q", toFiles)
			run, runErr := b.once(keep, b.bin, "run", "-q", toHive)
			own.runs = append(own.runs, run)
			ratios = append(ratios, files.cpu/run.cpu)
			err = errors.Join(filesErr, runErr)
		}
		if err != nil {
			return err
		}
		b.printf("| %s | %.2f | %.0f | %s |\n", c.name, own.median(cpu), own.median(rss), spread(ratios))
	}
	return nil
}
