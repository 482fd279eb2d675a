package jsonpath

import (
	"errors"
	"fmt"

	"seikan/engine/record/textvalue"
)

var (
	// ErrMissing means that the document has nothing where the path leads.
	ErrMissing = errors.New("no value at this path")

	errVisits = fmt.Errorf("the path visits more than %d values of one document", maxVisits)
)

// maxVisits limits the work for a document, which multiplies with every nested "..".
const maxVisits = 1 << 20

// Find returns the JSON text that the path selects, as written in the document.
func (p *Path) Find(doc []byte) ([]byte, error) {
	v, err := Check(doc)
	if err != nil {
		return nil, err
	}
	return p.FindIn(v)
}

// FindIn is Find for a value that Check returned.
func (p *Path) FindIn(v []byte) ([]byte, error) {
	var out []byte
	if p.one {
		for _, s := range p.steps {
			v = part(v, s)
			if v == nil {
				return nil, ErrMissing
			}
		}
		out = v
	} else {
		w := walker{}
		if err := w.walk(v, p.steps, true); err != nil {
			return nil, err
		}
		out = list(w.found)
		if definite(p.steps) {
			out = w.found[0]
		}
	}
	if p.function != "" {
		return functions[p.function](out)
	}
	return out, nil
}

// walker collects the selected values.
type walker struct {
	found  [][]byte
	visits int
}

// walk applies the steps to v. If strict is set, a missing value is an error.
func (w *walker) walk(v []byte, steps []step, strict bool) error {
	w.visits++
	if w.visits > maxVisits {
		return errVisits
	}
	if len(steps) == 0 {
		w.found = append(w.found, v)
		return nil
	}
	s, rest := steps[0], steps[1:]
	if s.single() {
		part := part(v, s)
		if part == nil {
			if strict {
				return ErrMissing
			}
			return nil
		}
		return w.walk(part, rest, strict)
	}
	if len(s.names) > 1 && len(rest) == 0 {
		if v[0] != '{' && strict {
			return ErrMissing
		}
		return w.merge(v, s.names)
	}
	return w.spread(v, s, rest)
}

// part returns the value that a single step selects, or nil.
func part(v []byte, s step) []byte {
	if len(s.names) == 1 {
		return member(v, s.names[0])
	}
	if v[0] != '[' {
		return nil
	}
	all := items(v)
	i := s.indexes[0]
	if i < 0 {
		i += len(all)
	}
	if i < 0 || i >= len(all) {
		return nil
	}
	return all[i]
}

// spread applies the remaining steps to each value that s selects.
func (w *walker) spread(v []byte, s step, rest []step) (err error) {
	next := func(part []byte) bool {
		err = w.walk(part, rest, false)
		return err == nil
	}
	switch {
	case s.descend:
		return w.descend(v, rest)
	case s.candidates && v[0] == '{':
		next(v)
	case s.wildcard, s.candidates:
		children(v, next)
	case s.filter != nil && v[0] == '{':
		if s.filter.Match(decode(v)) {
			next(v)
		}
	case s.filter != nil && v[0] == '[':
		elements(v, func(e []byte) bool { return !s.filter.Match(decode(e)) || next(e) })
	case len(s.names) > 0:
		for _, name := range s.names {
			if part := member(v, name); part != nil && !next(part) {
				break
			}
		}
	case v[0] == '[':
		for _, part := range s.pick(items(v)) {
			if !next(part) {
				break
			}
		}
	}
	return err
}

func (w *walker) descend(v []byte, rest []step) (err error) {
	if err = w.walk(v, rest, false); err != nil {
		return err
	}
	children(v, func(c []byte) bool {
		err = w.descend(c, rest)
		return err == nil
	})
	return err
}

// merge adds an object with some members of v.
func (w *walker) merge(v []byte, names []string) error {
	out := []byte{'{'}
	for _, name := range names {
		if part := member(v, name); part != nil {
			if len(out) > 1 {
				out = append(out, ',')
			}
			out = append(append(textvalue.AppendJSONString(out, name), ':'), part...)
		}
	}
	w.found = append(w.found, append(out, '}'))
	return nil
}

// pick returns the elements selected by index or slice.
func (s step) pick(all [][]byte) (out [][]byte) {
	if s.slice == nil {
		for _, i := range s.indexes {
			if i < 0 {
				i += len(all)
			}
			if i >= 0 && i < len(all) {
				out = append(out, all[i])
			}
		}
		return out
	}
	bound := func(at *int, otherwise int) int {
		if at == nil {
			return otherwise
		}
		if *at < 0 {
			return max(*at+len(all), 0)
		}
		return min(*at, len(all))
	}
	from, to := bound(s.slice.from, 0), bound(s.slice.to, len(all))
	if from >= to {
		return nil
	}
	return all[from:to]
}
