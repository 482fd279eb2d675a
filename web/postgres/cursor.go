package postgres

import (
	"fmt"
)

// declare answers DECLARE. A cursor is a portal.
func (c *session) declare(p *prepared, args []any) error {
	switch {
	case c.status != begun:
		return &failure{code: "25P01", message: "Cursors need a transaction.", hint: "Begin one with BEGIN."}
	case c.portals[p.Name] != nil:
		return &failure{code: "42P03", message: fmt.Sprintf("There is already a cursor %q.", p.Name)}
	case len(c.portals) >= maxPortals:
		return errPortals
	}
	r, err := c.query(p, args)
	if err == nil {
		c.portals[p.Name] = &portal{prepared: p, result: r}
	}
	return err
}

// fetch answers FETCH with the next rows of a cursor.
func (c *session) fetch(r *result, p *prepared) error {
	from := c.portals[p.Name]
	if from == nil || from.result == nil {
		return unknownPortal(p.Name)
	}
	r.cursor = from.result
	r.fields = from.result.fields
	r.most = p.Count
	return nil
}
