package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

const hostedSettings = `
Both engines run the same job files with the same Paimon jar of SeaTunnel %s, in whole runs of seatunnel.sh -m local. Seikan hosts the jar,
and uses its own file connector. Every result is compared with its source. Memory is that of the largest process.

| Job | Rows | Engine | Time | CPU time | Memory | Seikan's speed |
|---|---|---|---|---|---|---|
`

// hosted compares a connector's jar in Seikan's host with the same jar in SeaTunnel.
func (b *bench) hosted() error {
	v := &versus{bench: b}
	nodes, err := b.paimonNodes()
	if err != nil {
		return err
	}
	write, read, err := v.paimonLoads(b.sized(300_000))
	if err != nil {
		return err
	}
	b.printf(hostedSettings, b.env["SEATUNNEL_PEER_VERSION"])
	if err := v.measureLocally(nodes, hostedSink, write); err != nil {
		return err
	}
	return v.measureLocally(nodes, hostedSource, read)
}

// paimonNodes returns a node of each engine whose home has the Paimon connector.
func (b *bench) paimonNodes() (nodes []*engineNode, err error) {
	const addPaimon = `cd %q && cp -P %q/connectors/connector-paimon-*.jar . &&
printf 'seatunnel.%%s.Paimon=connector-paimon\n' source sink >>plugin-mapping.properties`
	ports, err := enginePorts()
	if err != nil {
		return nil, err
	}
	for i, engine := range engines {
		single, err := b.engineNodes(engine, ports[i*clusterSize])
		if err != nil {
			return nil, err
		}
		if err := bash(fmt.Sprintf(addPaimon, filepath.Join(single[0].dir, "home", "connectors"), b.env["CONNECTORJARS_HOME"])); err != nil {
			return nil, err
		}
		nodes = append(nodes, single...)
	}
	return nodes, nil
}

// measureLocally alternates the engines in local mode, and records Seikan's speed as the figure of a target.
func (v *versus) measureLocally(nodes []*engineNode, t target, l batchLoad) error {
	runs := map[string][]cost{}
	run := func(n *engineNode, job string) (cost, error) {
		c, err := n.runLocally(job)
		runs[n.engine] = append(runs[n.engine], c)
		return c, err
	}
	if err := v.alternate(nodes, 0, l.rows, l.checked(run), t.path); err != nil {
		return err
	}
	v.figure(t, l.rows, ratios(runs[engines[0]], runs[ourName], wall))
	return nil
}

// paimonLoads returns a job that fills a table, and one that reads it. The table only appends, so DuckDB can check its data files.
func (v *versus) paimonLoads(rows int64) (write, read batchLoad, err error) {
	// In batch mode, the Paimon sink fails at its second checkpoint.
	const job = `{"env": {"job.mode": "BATCH", "checkpoint.interval": 3600000}, "source": [{%s}], "sink": [{%s}]}`
	input := filepath.Join(v.dir, "items.csv")
	if _, err := v.duckQuery(itemRows, 1, rows+1, input); err != nil {
		return write, read, err
	}
	want, err := v.fileDigest(input)
	warehouse := filepath.Join(v.dir, "warehouse")
	table := filepath.Join(warehouse, "shop.db", "items")
	out := filepath.Join(v.dir, "out")
	paimon := fmt.Sprintf(`"plugin_name": "Paimon", "warehouse": %q, "database": "shop", "table": "items"`, "file://"+warehouse)
	csv := fmt.Sprintf(`"plugin_name": "LocalFile", "path": %q, "file_format_type": "csv", "field_delimiter": ",", "skip_header_row_number": 1,
"schema": {"fields": %s}`, input, itemFields)
	parquet := fmt.Sprintf(`"plugin_name": "LocalFile", "path": %q, "tmp_path": %q, "file_format_type": "parquet", "compress_codec": "snappy"`,
		out, filepath.Join(v.dir, "tmp"))
	write = batchLoad{rows: rows, job: fmt.Sprintf(job, csv, paimon+`, "paimon.table.write-props": {"file.format": "parquet"}`),
		reset: func() error { return os.RemoveAll(warehouse) },
		check: func() error {
			committed := expect(fmt.Sprint(rows))(v.duckQuery("SELECT max(totalRecordCount) FROM read_json('%s/snapshot/snapshot-*')", table))
			return errors.Join(committed, expect(want)(v.fileDigest(table, "bucket-*", "*.parquet")))
		},
	}
	read = batchLoad{rows: rows, job: fmt.Sprintf(job, paimon, parquet),
		reset: func() error { return os.RemoveAll(out) },
		check: func() error { return expect(want)(v.fileDigest(out, "*.parquet")) },
	}
	return write, read, err
}
