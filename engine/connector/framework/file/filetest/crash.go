package filetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// manifest is the state saved in a checkpoint.
type manifest struct {
	pending []plugin.State
	writer  []plugin.State
	rows    int64
}

// attempt is a writer and a committer, used like in the engine. After a crash, they may continue for a while, unaware
// that others have taken over.
type attempt struct {
	writer    plugin.Writer
	committer plugin.Committer
	rows      int64          // written rows
	reported  []plugin.State // prepared, but not in a manifest
	recorded  []plugin.State // in a manifest, but not acknowledged
}

// Crashes tests that every row exists exactly once in the end, regardless of the order of crashes, lost acknowledgements,
// aborted checkpoints and late renames by old attempts. It plays one history per seed, see turn.
func Crashes(t *testing.T, c Case, seeds uint64) {
	const rows = 60
	const out = "path = \"$DIR/out\"\nfile_format_type = csv\n"
	number := 0
	for _, options := range []string{"", "batch_size = 3", "custom_filename = true\nis_enable_transaction = false\nfile_name_expression = f\nsingle_file_mode = true",
		"have_partition = true\npartition_by = [name]\nis_partition_field_write_in_file = true"} {
		for seed := range seeds {
			number++
			if !c.turn(number) {
				continue
			}
			t.Run(fmt.Sprint(strings.ReplaceAll(options, "\n", ","), seed), func(t *testing.T) {
				t.Parallel()
				dir := c.dir(t)
				history := c.play(t, rand.New(rand.NewPCG(seed, 1)), dir, out+options, rows)
				want := make([]string, rows)
				for i := range want {
					want[i] = fmt.Sprintf("+I|%d|name %d", i+1, i+1)
				}
				slices.Sort(want)
				if got := c.read(t, dir, csv+"parse_partition_from_path = false\n"); !slices.Equal(got, want) {
					t.Errorf("%d rows, want %d\n%s", len(got), rows, strings.Join(history, "\n"))
				}
			})
		}
	}
}

func (c Case) play(t *testing.T, r *rand.Rand, dir, options string, rows int64) (history []string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v\n%s", err, strings.Join(history, "\n"))
		}
	}
	schema := plugintest.Schema()
	number := int64(0)
	checkpoint := int64(0)
	var kept manifest
	var old []*attempt
	start := func() *attempt {
		number++
		task := plugintest.Task(t, number)
		s := c.Sink(t, schema, dir, options)
		committer, err := s.Committer(t.Context(), task)
		must(err)
		must(committer.Recover(t.Context(), kept.pending))
		w, err := plugin.OpenWriter(t.Context(), s, task, kept.writer)
		must(err)
		kept.pending = nil
		return &attempt{writer: w, committer: committer, rows: kept.rows}
	}
	write := func(a *attempt, n int64) error {
		b := plugintest.Batch(schema, "s", a.rows, a.rows+n)
		defer b.Release()
		a.rows += n
		return a.writer.Write(t.Context(), 0, b)
	}
	prepare := func(a *attempt, kind record.BarrierKind) (plugin.Prepared, error) {
		checkpoint++ // numbers are never reused
		p, err := plugintest.Prepare(t.Context(), a.writer, record.Barrier{Checkpoint: checkpoint, Kind: kind})
		a.reported = append(a.reported, p.Commits...)
		return p, err
	}
	complete := func(a *attempt, p plugin.Prepared) {
		a.recorded = append(a.recorded, a.reported...)
		a.reported = nil
		kept = manifest{pending: slices.Clone(a.recorded), writer: []plugin.State{p.Writer}, rows: a.rows}
	}
	current := start()
	for current.rows < rows {
		step := r.IntN(10)
		history = append(history, fmt.Sprintf("attempt %d, row %d: step %d", number, current.rows, step))
		switch step {
		case 0, 1, 2, 3:
			must(write(current, min(1+r.Int64N(9), rows-current.rows)))
		case 4: // an aborted checkpoint: what it prepared is reported with the next one
			_, err := prepare(current, record.Checkpoint)
			must(err)
		case 5, 6:
			p, err := prepare(current, record.Checkpoint)
			must(err)
			complete(current, p)
		case 7:
			must(current.committer.Commit(t.Context(), current.recorded))
			if r.IntN(2) == 0 { // otherwise the acknowledgement is lost
				current.recorded, kept.pending = nil, nil
			}
		case 8:
			current.recorded = append(current.recorded, current.reported...) // it may even commit transactions that are in no manifest
			current.reported = nil
			old = append(old, current)
			current = start()
		case 9: // an old attempt renames files; its errors do not matter
			if len(old) > 0 {
				a := old[r.IntN(len(old))]
				_ = write(a, 2)
				_, _ = prepare(a, record.Checkpoint)
				_ = a.committer.Commit(t.Context(), a.recorded)
				if r.IntN(3) == 0 {
					_ = a.writer.Close()
				}
			}
		}
	}
	p, err := prepare(current, record.CompletedPoint)
	must(err)
	complete(current, p)
	if r.IntN(2) == 0 { // another attempt may do the last commit
		current = start()
	} else {
		must(current.committer.Commit(t.Context(), current.recorded))
	}
	must(current.writer.Close())
	must(current.committer.Close())
	return history
}
