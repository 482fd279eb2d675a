package postgrescdc

import "slices"

// The log names the columns of a table as they were at its time, in the order of their numbers. The catalog has their numbers, but may be
// several statements ahead.

// candidate is a column number that the log may have.
type candidate struct {
	number int
	was    string     // its name in the definition, or ""
	oid    uint32     // its type there, or 0
	is     *attribute // nil if it has been dropped by now
}

// number returns the numbers of columns of the log; 0 for one that is not known. doubt says that others are possible as well. e may be nil.
func (d definition) number(sent []relationColumn, e *entry) (numbers []int, doubt bool) {
	if e != nil {
		numbers, doubt = d.numberByOrder(sent, e)
		if numbers != nil {
			return numbers, doubt
		}
	}
	numbers = make([]int, len(sent))
	for i, c := range sent {
		if at := d.schema.Index(c.name); at >= 0 {
			numbers[i] = d.Columns[at].Number
		} else if a := e.named(c.name); a != nil && !slices.ContainsFunc(d.Columns, func(f columnFacts) bool { return f.Number == a.Number }) {
			numbers[i] = a.Number
		}
		doubt = doubt || d.schema.Index(c.name) < 0
	}
	for i, c := range sent { // a drop would erase the values in the target, so a rename is the better guess
		if numbers[i] == 0 && i < len(d.Columns) && d.Columns[i].Type == c.oid && !slices.Contains(numbers, d.Columns[i].Number) {
			numbers[i] = d.Columns[i].Number
		}
	}
	return numbers, doubt
}

// numberByOrder returns nil if the columns are not between those of d and those of e.
func (d definition) numberByOrder(sent []relationColumn, e *entry) (numbers []int, doubt bool) {
	all, kept := d.candidates(e)
	ahead, skipped := kept, false // the kept columns that are still to come; whether one was skipped that may be there
	for j, c := range all {
		i := len(numbers)
		if i == len(sent) {
			break
		}
		name, later := sent[i].name, all[j+1:]
		switch {
		case c.is != nil && c.was != "":
			ahead--
		case c.is != nil && c.number > d.Last:
			doubt = doubt || skipped
		case c.is != nil: // it was a generated column
			if name != c.is.Name {
				continue
			}
		case len(sent)-i <= ahead,
			name != c.was && slices.ContainsFunc(later, func(l candidate) bool { return l.was == name || (l.is != nil && l.is.Name == name) }):
			skipped = skipped || c.was == ""
			continue
		case name != c.was && c.oid != 0 && c.oid != sent[i].oid && len(later) >= len(sent)-i: // neither its name nor its type
			skipped = true
			continue
		default: // it is dropped later, unless it has been already and this is a new one
			doubt = doubt || (ahead == 0 && slices.ContainsFunc(later, func(l candidate) bool { return l.is != nil && l.was == "" && l.is.Type == sent[i].oid }))
		}
		numbers = append(numbers, c.number)
	}
	if ahead > 0 || len(numbers) < len(sent) {
		return nil, false
	}
	return numbers, doubt
}

// candidates returns the columns that have existed at some time between d and e, and how many of them did so all the time.
func (d definition) candidates(e *entry) (all []candidate, kept int) {
	known := map[int]candidate{}
	for i, c := range d.Columns {
		known[c.Number] = candidate{was: d.schema.Columns[i].Name, oid: c.Type}
	}
	for n := 1; n <= max(d.Last, e.Last); n++ {
		c := known[n]
		c.number = n
		c.is = e.attribute(n)
		short := c.is == nil && n > d.Last
		if c.is != nil && !c.is.sent() {
			c.is = nil
		}
		if c.was != "" && c.is != nil {
			kept++
		}
		if c.was != "" || c.is != nil || short {
			all = append(all, c)
		}
	}
	return all, kept
}
