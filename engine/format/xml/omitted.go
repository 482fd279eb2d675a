package xml

import (
	"encoding/xml"
	"slices"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record/textvalue"
)

// omitted names some content of a file that reaches no column, although the schema may have a column for its element.
type omitted struct {
	outer []string // elements outside the rows that have text or attributes
	inner []string // parts of rows

	hidden []string // the spare parentNames of fields that differ from those of a row with their usual names
}

// maxOmitted limits the names in a report.
const maxOmitted = 10

func addName(names *[]string, name string) {
	if len(*names) < maxOmitted && !slices.Contains(*names, name) {
		*names = append(*names, name)
	}
}

// omitInner notes a part of a row. A lenient job has selected its fields by its schema.
func (s *scanner) omitInner(name string) {
	if s.reading.values.Strictness != textvalue.Lenient {
		addName(&s.omitted.inner, name)
	}
}

// omitText notes text that no column takes.
func (s *scanner) omitText(text []byte) {
	if len(s.path) == 0 || textvalue.Blank(text) {
		return
	}
	element := s.path[len(s.path)-1]
	if len(s.open) == 0 {
		addName(&s.omitted.outer, element)
		return
	}
	depth := s.open[len(s.open)-1].depth
	if len(s.path) == depth || s.parents[s.fieldName(s.path[depth])] { // other fields are reported as a whole
		s.omitInner("the text of " + element)
	}
}

// omitAttributes notes the attributes of an element outside the rows, unless the rows inherit them.
func (s *scanner) omitAttributes(element string, attributes []xml.Attr) {
	isInherited := slices.ContainsFunc(s.reading.outer, func(outer string) bool { return outer == element || outer == local(element) })
	if !isInherited && slices.ContainsFunc(attributes, isData) {
		addName(&s.omitted.outer, element)
	}
}

// omitType notes an xsi:type in a row, unless it names a type of XML Schema, which only repeats what the text shows.
func (s *scanner) omitType(element string, attributes []xml.Attr) {
	for _, a := range attributes {
		isBuiltIn := strings.HasPrefix(a.Value, "xs:") || strings.HasPrefix(a.Value, "xsd:")
		if a.Name.Space == "xsi" && a.Name.Local == "type" && !isBuiltIn {
			s.omitInner(element + "/@xsi:type")
		}
	}
}

func (s *scanner) reportOmitted(found *delimited.Findings) {
	if len(s.omitted.outer) > 0 && s.reading.reportsOuter {
		found.Differ(report.Difference{Code: report.InputSkipped, Cause: "text or attributes outside the rows are not read",
			Remedy:  plugin.AcceptOmitted,
			Example: s.file.Name() + " has them in " + strings.Join(s.omitted.outer, ", ")})
	}
	for _, column := range s.omitted.hidden {
		found.Differ(report.Difference{Code: report.ColumnOmitted, Column: column, Example: s.file.Name(),
			Cause:  "a field of the parent is not read, because the rows have another value under its name",
			Remedy: "add this column to the target, and to the schema of a job file"})
	}
	if len(s.omitted.inner) > 0 {
		found.Differ(report.Difference{Code: report.ColumnOmitted, Cause: "text or attributes of a row have no column of their own",
			Remedy:  "give each a distinct name in the file, and name it in the schema",
			Example: s.file.Name() + " has " + strings.Join(s.omitted.inner, ", ")})
	}
}
