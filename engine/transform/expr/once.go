package expr

// once splits a node that an expression needs several times: first computes it, and again gives what first computed last
// in this batch. So CASE f(x) WHEN … calls f once for a row, and RAND() BETWEEN … looks at one number.
func (c *compiler) once(n *node) (first, again *node) {
	if n.constant() || n.column > 0 || n.inner != nil {
		return n, n
	}
	slot := c.slot()
	f, a := *n, *n
	f.eval = func(f *frame) *vec {
		v := n.run(f)
		f.slots[slot].last = v
		return v
	}
	a.eval = func(f *frame) *vec { return f.slots[slot].last }
	return &f, &a
}
