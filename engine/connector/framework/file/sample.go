package file

import (
	"context"
	"slices"

	"seikan/engine/plugin"
)

// Limits of a sample.
const (
	sampledFiles = 1000 // files that are read to the end if they are small
	samplePieces = 12   // places to look at in larger data
)

// Sample implements plugin.Sampler. Of large data, it returns pieces at equal distances, with the first and the last one.
func (s *source) Sample(ctx context.Context, size int64) ([]plugin.Split, bool, error) {
	e := &enumerator{source: s}
	var out []plugin.Split
	all := true
	for i, t := range s.tables {
		e.at.Table = i
		splits, whole, err := e.sample(ctx, t, size/int64(len(s.tables)))
		if err != nil {
			return nil, false, err
		}
		out, all = append(out, splits...), all && whole
	}
	return out, all, nil
}

func (e *enumerator) sample(ctx context.Context, t *table, size int64) (out []plugin.Split, all bool, err error) {
	all = t.found.within(size)
	for _, c := range chosen(&t.found.files, all) {
		pieces := []plugin.Range{{From: 0, To: -1}}
		if c.times > 1 && t.divisible(c.Info) {
			if pieces, err = t.reading.Cut(ctx, t.content(t.file(c.Info)), max(c.Size/int64(c.times), 1)); err != nil {
				return nil, false, err
			}
		}
		for _, i := range spread(len(pieces), c.times) {
			out = append(out, e.split(t, c.Info, pieces[i], len(pieces)))
		}
	}
	return out, all, nil
}

// within reports whether a sample of some bytes includes all files.
func (f listResult) within(size int64) bool {
	return size == plugin.WholeData || (f.bytes() <= size && f.files.len() <= sampledFiles)
}

// choice is a file to look at, and in how many places.
type choice struct {
	Info
	times int
}

// chosen returns the files to look at: all, or those at equal distances in their bytes.
func chosen(files *files, all bool) []choice {
	var out []choice
	if all {
		for f := range files.all() {
			out = append(out, choice{f, 1})
		}
		return out
	}
	total, before := files.size, int64(0)
	next, i := 0, 0
	for f := range files.all() {
		before += f.Size
		times := 0
		for ; next < samplePieces && (total-1)*int64(next)/(samplePieces-1) < before; next++ {
			times++
		}
		i++
		if times > 0 || i == files.len() {
			out = append(out, choice{f, max(times, 1)})
		}
	}
	return out
}

// spread returns up to most indexes below n, at equal distances, with the first and the last one.
func spread(n, most int) []int {
	if most < 2 {
		if n == 0 {
			return nil
		}
		return []int{0}
	}
	var out []int
	for i := range min(n, most) {
		out = append(out, i*(n-1)/max(min(n, most)-1, 1))
	}
	return slices.Compact(out)
}
