package task

// CountersSeen is what one caller of Counters.Changed has seen. The zero value has seen nothing. It belongs to one Counters, and is
// not safe for concurrent use.
type CountersSeen struct {
	counters map[*Counter]*counterValues
	sums     map[string]*counterValues // of all parts, by table
}

// counterValues are the values of Counter.fields.
type counterValues [counterFields]int64

// Changed returns the entries of Map that have appeared or changed since the last call with seen. If there are none, it returns nil and
// allocates nothing.
func (c *Counters) Changed(seen *CountersSeen) map[string]int64 {
	if seen.counters == nil {
		seen.counters = map[*Counter]*counterValues{}
		seen.sums = map[string]*counterValues{}
	}
	return c.addChanged(nil, seen)
}

func (c *Counters) addChanged(out map[string]int64, seen *CountersSeen) map[string]int64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for table, t := range c.tables {
		out = seen.addChanged(out, table, t)
	}
	for _, p := range c.parts {
		out = p.addChanged(out, seen)
	}
	return out
}

// addChanged adds to out, which may be nil, the sums of a table that one of its counters has changed.
func (s *CountersSeen) addChanged(out map[string]int64, table string, t *Counter) map[string]int64 {
	last := s.counters[t]
	newTable := last == nil && s.sums[table] == nil
	if last == nil {
		last = &counterValues{}
		s.counters[t] = last
	}
	if newTable {
		s.sums[table] = &counterValues{}
	}
	for i, f := range t.fields() {
		growth := f.value.Load() - last[i]
		appears := newTable && i < alwaysReported
		if growth == 0 && !appears {
			continue
		}
		last[i] += growth
		s.sums[table][i] += growth
		if out == nil {
			out = map[string]int64{}
		}
		out[f.name+"#"+table] = s.sums[table][i]
	}
	return out
}
