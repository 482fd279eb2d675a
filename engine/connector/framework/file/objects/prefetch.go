package objects

import (
	"cmp"
	"slices"

	"seikan/engine/plugin"
)

// mostAnnounced limits the requests that one Prefetch starts. Further places are requested when they are read.
const mostAnnounced = 64

// prefetchRange is a place that a format is about to read in order, with the size of its requests.
type prefetchRange struct {
	plugin.Range
	size int64
}

// next returns the length of the request that begins at an offset.
func (a prefetchRange) next(from int64) int64 { return min(a.size, a.To-from) }

// Prefetch implements plugin.Prefetcher. Otherwise each column of a row group would begin with small requests, one after another.
func (r *ranges) Prefetch(places []plugin.Range) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.free(len(r.lines))
	for _, a := range announce(places) {
		r.lines = append(r.lines, &line{start: a.From, announced: a, parts: []*part{r.request(a.From, a.next(a.From))}})
	}
}

// announce shares the memory among places by their lengths, because they are read concurrently. Neighbors that fit into one request
// become one place.
func announce(places []plugin.Range) (out []prefetchRange) {
	places = slices.DeleteFunc(slices.Clone(places), func(p plugin.Range) bool { return p.From < 0 || p.To <= p.From })
	slices.SortFunc(places, func(a, b plugin.Range) int { return cmp.Compare(a.From, b.From) })
	var total float64
	for _, p := range places {
		total += float64(p.To - p.From)
	}
	whole := false // the last place is read in one request
	for _, p := range places {
		length := p.To - p.From
		size := min(max(int64(float64(length)/total*held/2), smallestRange), largestRange)
		if n := len(out) - 1; whole && size >= length && out[n].To == p.From && p.To-out[n].From <= largestRange {
			out[n].To, out[n].size = p.To, p.To-out[n].From
			continue
		}
		out, whole = append(out, prefetchRange{p, size}), size >= length
	}
	return out[:min(len(out), mostAnnounced)]
}
