package jobgen

import (
	"context"
	"errors"
	"hash/fnv"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
	"seikan/engine/runtime/hazard"
)

// loadInput is the hazard.Input of a copy.
type loadInput struct {
	source    plugin.Source
	unsampled bool // its Sample is empty
}

// planLoad returns nil if the copy is no hazard.Load. For files, it makes the sink use one transaction if that is possible.
func (c Copy) planLoad(tables []table, sink *conf.Node) *hazard.Load {
	const option = "single_transaction"
	source := tables[0].Source
	traits := source.Traits()
	readsAgain := !traits.OnlyNew && !traits.Consumes && !traits.Continues && !traits.Unbounded
	if c.To.hasFiles() || !readsAgain || !c.appends(sink) {
		return nil
	}
	if !c.From.hasFiles() { // a server returns its rows in any order
		return &hazard.Load{Input: loadInput{unsampled: true}, FromServer: true}
	}
	input := loadInput{source: source, unsampled: c.Choices.hasMasks()} // masked values could be guessed from the hashes
	transactional := !slices.ContainsFunc(tables, func(t table) bool { return !t.stored.Transactional })
	if transactional && !c.To.sets(option) && !c.setsCommits() {
		sink.Put(option, true)
		hasRows := slices.ContainsFunc(tables, func(t table) bool { return t.stored.HasRows })
		return &hazard.Load{Input: input, Atomic: true, IntoEmpty: !hasRows}
	}
	return &hazard.Load{Input: input}
}

// appends reports whether the options of a sink make it append-only.
func (c Copy) appends(sink *conf.Node) bool {
	mode := textOf(sink, saveModeKey)
	keepsRows := mode == "" || strings.EqualFold(mode, savemode.AppendData)
	recreates := strings.EqualFold(textOf(sink, "schema_save_mode"), savemode.Recreate)
	return keepsRows && !recreates && !c.Replace && sink.Get("primary_keys") == nil
}

// setsCommits reports whether the user has set an option that asks for several transactions or writers.
func (c Copy) setsCommits() bool {
	keys := []string{"parallelism", "multi_table_sink_replica", "batch_size", "checkpoint.interval", "job.mode", "dirty.sink"}
	settings := slices.Concat(c.Env, c.From.Settings, c.To.Settings)
	return slices.ContainsFunc(keys, func(key string) bool { return hasKey(settings, key) })
}

// sampledRows is the greatest size of a Sample.
const sampledRows = 100

// Sample implements hazard.Input.
func (l loadInput) Sample(ctx context.Context) (sample []uint64) {
	if l.unsampled {
		return nil
	}
	_ = l.eachHash(ctx, func(hash uint64) bool { // the job reports what cannot be read
		sample = append(sample, hash)
		return len(sample) < sampledRows
	})
	return sample
}

// Contains implements hazard.Input.
func (l loadInput) Contains(ctx context.Context, sample []uint64) (bool, error) {
	if l.source == nil {
		return true, nil
	}
	missing := map[uint64]bool{}
	for _, hash := range sample {
		missing[hash] = true
	}
	tolerated := len(missing) / 2
	err := l.eachHash(ctx, func(hash uint64) bool {
		delete(missing, hash)
		return len(missing) > tolerated
	})
	return len(missing) <= tolerated, err
}

// eachHash calls more with the hash of each readable row, until it returns false.
func (l loadInput) eachHash(ctx context.Context, more func(hash uint64) bool) error {
	enough := errors.New("enough rows")
	task := checkTask(func(plugin.DirtyRow) error { return nil })
	err := plugin.ReadAll(ctx, l.source, task, func(b *record.Batch) error {
		for row := range b.Rows() {
			hash := fnv.New64a()
			hash.Write(b.RowText(row))
			if !more(hash.Sum64()) {
				return enough
			}
		}
		return nil
	})
	if errors.Is(err, enough) {
		return nil
	}
	return err
}
