package xml

import (
	"encoding/xml"
	"slices"

	"seikan/engine/record/infer"
)

// maxNamesakes is the number of earlier siblings with the same local name that an element is compared with.
const maxNamesakes = 16

// prefixedAttribute is an attribute whose name has a namespace prefix.
type prefixedAttribute struct {
	name    string
	clashes bool // see noteClashes
}

// noteClashes looks at one occurrence of an element. Names clash if they differ only in their prefixes and occur together, so that
// they cannot share a column.
func (e *element) noteClashes(attributes []xml.Attr) {
	for _, other := range e.namesakes {
		if other.last == e.last {
			e.clashes, other.clashes = true, true
		}
	}
	for _, a := range attributes {
		if a.Name.Space == "" || !isData(a) || len(e.prefixed) > infer.MaxColumns {
			continue
		}
		full := name(a.Name)
		i := slices.IndexFunc(e.prefixed, func(known prefixedAttribute) bool { return known.name == full })
		if i < 0 {
			i = len(e.prefixed)
			e.prefixed = append(e.prefixed, prefixedAttribute{name: full})
		}
		isNamesake := func(b xml.Attr) bool {
			return isData(b) && b.Name.Local == a.Name.Local && b.Name.Space != a.Name.Space
		}
		if slices.ContainsFunc(attributes, isNamesake) {
			e.prefixed[i].clashes = true
		}
	}
}

// column returns the column of a field of a row, or the start of its columns. It has the prefix only if the field would clash in the
// column of its local name.
func (e *element) column() string {
	if e.clashes && (e.isValue() || slices.ContainsFunc(e.namesakes, (*element).isValue)) {
		return e.name
	}
	return local(e.name)
}

// isValue reports whether the text of an element is a column.
func (e *element) isValue() bool {
	return !e.repeats && len(e.children) == 0 && (e.text || len(e.attributes) == 0)
}
