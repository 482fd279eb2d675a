package xml

import (
	"encoding/xml"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// enter handles the start of an element inside the row.
func (r *row) enter(s *scanner, t xml.StartElement) {
	switch {
	case len(s.path) == r.depth+1:
		field := s.fieldName(s.path[r.depth])
		r.child(s, field)
		s.fieldAttributes(r, field, t.Attr)
	case r.in >= 0 && r.inDepth == r.depth+1:
		nested := advice.Errorf("field %q holds another element, %s", advice.Field(s.names.Columns[r.in]), advice.Value(t.Name.Local))
		r.fail(advice.Add(nested, "expected only text. Leave the column out of the schema, or name inner rows in xml_row_tag"))
	default:
		r.descendant(s, t)
	}
}

// fieldName returns the name of an element or attribute of a row without its prefix, unless the schema names it with the prefix.
func (s *scanner) fieldName(full string) string {
	short := local(full)
	if short != full && (s.parents[full] || slices.Contains(s.names.Columns, full)) {
		return full
	}
	return short
}

// child handles an element directly inside the row.
func (r *row) child(s *scanner, field string) {
	column := s.names.Column([]byte(field))
	if column < 0 {
		return
	}
	c := &r.cells[column]
	switch {
	case c.attribute && s.reading.attributes:
		s.omitInner(field + " as attribute and as element")
		return
	case c.attribute, c.borrowed:
		s.omitInner(field + " as attribute and as element")
		*c = cell{text: c.text[:0]}
	case c.given:
		r.fail(advice.Errorf("element %s appears twice in the row", advice.Value(field)))
	}
	r.in, r.inDepth = column, len(s.path)
	c.given = true
	s.places[0] = true
}

// descendant handles an element further inside: that in <customer><name> is the column customer_name.
func (r *row) descendant(s *scanner, t xml.StartElement) {
	if r.in >= 0 { // which has more than text after all
		r.cells[r.in] = cell{text: r.cells[r.in].text[:0]}
		r.in = -1
	}
	parent := s.fieldName(s.path[r.depth])
	if !s.parents[parent] {
		return
	}
	for _, outer := range s.path[r.depth+1 : len(s.path)-1] {
		parent += "_" + local(outer)
	}
	if !s.parents[parent] {
		return
	}
	s.opened[parent] = true
	field := parent + "_" + t.Name.Local
	switch column := s.names.Column([]byte(field)); {
	case column < 0:
	case r.cells[column].given:
		s.names.Column([]byte(parent + "/" + t.Name.Local)) // no column has this name, so it counts as left out
	default:
		r.cells[column].given, r.cells[column].borrowed = true, true
		r.in, r.inDepth = column, len(s.path)
	}
	s.fieldAttributes(r, field, t.Attr)
}

// fieldAttributes reads the attributes of a field of a row: that in <price currency="USD"> is the column price_currency.
func (s *scanner) fieldAttributes(r *row, field string, attributes []xml.Attr) {
	for _, a := range attributes {
		if a.Name.Local == "nil" && a.Value == "true" && !isData(a) && r.in >= 0 && s.reading.values.Strictness != textvalue.Lenient {
			r.cells[r.in].given = false
		}
		if !isData(a) {
			continue
		}
		if !s.parents[field] {
			if r.in >= 0 { // otherwise, the whole field is reported
				s.omitInner(field + "/@" + a.Name.Local)
			}
			continue
		}
		if column := s.names.Column([]byte(field + "_" + a.Name.Local)); column >= 0 && !r.cells[column].given {
			r.cells[column] = cell{text: append(r.cells[column].text, a.Value...), given: true, borrowed: true}
			r.bytes += len(a.Value)
			s.opened[field] = true
		} else if column >= 0 {
			s.omitInner(field + "/@" + a.Name.Local)
		}
	}
}
