package verify

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// checksums prove parts of a table equal without reading their rows. They never prove a difference: such a part is read.
type checksums struct {
	source, target summedTable
	salt           uint32 // so that no pair of different rows has the same hash in every comparison
	differed       bool   // some part had to be read
}

// summedTable is a side of checksums.
type summedTable struct {
	server  plugin.Selector
	name    string
	columns []string
}

// checksum is the answer of a server.
type checksum struct {
	rows int64
	sum  string
}

// newChecksums returns the checksums of t, or nil unless rows that are stored identically would also be equal when they are read.
func newChecksums(t *target) *checksums {
	p := t.parts
	if p == nil || !t.getsStoredValues() || (t.table.updates && !t.hasUniqueKey()) {
		return nil
	}
	stored := p.target.Tables()[0]
	s := &checksums{
		source: summedTable{server: p.source, name: p.from},
		target: summedTable{server: p.target, name: stored.Table()},
		salt:   rand.Uint32(),
	}
	for i := range t.table.columns {
		own, other := t.input.Columns[t.table.source.index[i]], stored.Columns[t.table.target.index[i]]
		form := p.source.ChecksumForm(s.source.name, own.Name)
		if form == "" || form != p.target.ChecksumForm(s.target.name, other.Name) || !readAlike(own, other) {
			return nil
		}
		s.source.columns = append(s.source.columns, own.Name)
		s.target.columns = append(s.target.columns, other.Name)
	}
	return s
}

// getsStoredValues reports whether the job writes the rows of one table to t as the source has them.
func (t *target) getsStoredValues() bool {
	pipeline := t.parts.pipeline
	converted := len(pipeline.Transforms) > 0 || pipeline.Source.Projections[t.parts.from] != nil
	return t.streams == 1 && !converted && t.adjuster == nil && !t.keepsLocalTimes
}

// hasUniqueKey reports whether the target cannot have two rows with the same key. If it can, both sides may have the same rows
// although a later one should have replaced an earlier one, see Result.Repeated.
func (t *target) hasUniqueKey() bool {
	stored := t.source.Tables()[0]
	var compared []string
	for i, c := range t.table.columns {
		if c.key {
			compared = append(compared, stored.Columns[t.table.target.index[i]].Name)
		}
	}
	keys := stored.NotNullKeys()
	if stored.PrimaryKey != nil {
		keys = append(keys, stored.PrimaryKey.Columns)
	}
	notCompared := func(name string) bool { return !slices.Contains(compared, name) }
	return slices.ContainsFunc(keys, func(key []string) bool { return !slices.ContainsFunc(key, notCompared) })
}

// readAlike reports whether two columns of the same declared type are read as the same type, or both as instants.
func readAlike(source, target record.Column) bool {
	return source.Type.Equal(target.Type) || (source.Zone != nil && target.Type.Kind == record.TimestampTZ)
}

// provenEqual reports whether the checksums of a part are equal, and then counts its rows. If a server fails to compute one, the
// rest of the table is read, which reports the error unless only checksums cause it.
func (c *Comparison) provenEqual(ctx context.Context, t *target, part, targetPart plugin.RowSubset) (bool, error) {
	s := t.checksums
	if s == nil {
		return false, nil
	}
	if whole := part.Column == ""; whole && (s.differed || c.perRow > 0) { // a single statement cannot be throttled
		return false, nil
	}
	var mine, theirs checksum
	both, bothCtx := errgroup.WithContext(ctx)
	both.Go(func() error { return s.source.compute(bothCtx, part, s.salt, &mine) })
	both.Go(func() error { return s.target.compute(bothCtx, targetPart, s.salt, &theirs) })
	if err := both.Wait(); err != nil {
		if ctx.Err() == nil && c.common.Log != nil {
			c.common.Log.Info("no checksums, so all rows are read", "target", t.place, "error", secret.Conceal(err.Error()))
		}
		t.checksums = nil
		return false, ctx.Err()
	}
	equal := mine == theirs && (mine.sum != "" || mine.rows == 0)
	if equal {
		t.table.result.Source += mine.rows
		t.table.result.Target += theirs.rows
	}
	s.differed = s.differed || !equal
	return equal, clock.Sleep(ctx, time.Duration(max(mine.rows, theirs.rows))*c.perRow)
}

func (s summedTable) compute(ctx context.Context, part plugin.RowSubset, salt uint32, into *checksum) (err error) {
	into.rows, into.sum, err = s.server.Checksum(ctx, s.name, s.columns, part, salt)
	return err
}
