package main

import (
	"fmt"
	"path/filepath"

	"seikan/appliance/testbed"
)

// The release that the targets for the start and for memory refer to.
const (
	earlierVersion = "0.4.0"
	earlierCommit  = "7fe7f29b"
)

const fewRows = "env {}\nsource { FakeSource { row.num = %d, schema { fields { id = bigint } } } }\nsink { Console {} }\n"

func earlierRelease() (string, error) { return testbed.BuildAt(".", earlierCommit) }

// start measures a job of one row, which is mostly the start of the program.
func (b *bench) start() error {
	if b.dueling() {
		job, err := b.job("rows", fmt.Sprintf(fewRows, 1))
		if err != nil {
			return err
		}
		return b.duelRounds(oneRowJob.path, 7*rounds, nil, func() (cost, error) { return b.once(nil, b.bin, "run", "-q", job) })
	}
	earlier, err := earlierRelease()
	if err != nil {
		return err
	}
	cases := []struct {
		name, bin string
		rows      int
	}{{"One row", b.bin, 1}, {"One row, " + earlierVersion, earlier, 1}, {"Ten rows", b.bin, 10}}
	runs := make([][]cost, len(cases))
	for round := range 7*rounds + 1 {
		for i, c := range cases {
			job, err := b.job("rows", fmt.Sprintf(fewRows, c.rows))
			if err != nil {
				return err
			}
			run, err := b.once(nil, "env", "SEIKAN_STATE_DIR="+filepath.Join(b.dir, fmt.Sprint("state", i)), c.bin, "run", "-q", job)
			if err != nil {
				return err
			}
			if round > 0 { // the first run creates the state
				runs[i] = append(runs[i], run)
			}
		}
	}
	b.printf("\n| Job, %d runs | Time | CPU time | Memory |\n|---|---|---|---|\n", len(runs[0]))
	for i, c := range cases {
		run := typical(runs[i])
		b.printf("| %s | %.0f ms | %.0f ms | %.0f MiB |\n", c.name, 1000*run.wall, 1000*run.cpu, run.rss)
	}
	b.figure(oneRowJob, 1, ratios(runs[0], runs[1], wall))
	b.grew(oneRowJob, 1, typical(runs[0]), typical(runs[2]))
	return nil
}
