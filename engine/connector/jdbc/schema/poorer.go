package schema

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

var (
	// textType matches the types that take any text.
	textType = regexp.MustCompile(`(?i)^(n?(var)?char|(tiny|medium|long)?text|n?clob|string)`)
	// structuredType matches the types whose values are passed as text, although the database validates and interprets them.
	structuredType = regexp.MustCompile(`(?i)^(jsonb?|uuid|uniqueidentifier|xml|inet[46]?|cidr|macaddr8?|interval|tsvector|hstore|` +
		`(int[48]|num|ts|tstz|date)(multi)?range|point|bit|set)\b`)
)

// declareYourself ends the remedies for a poorer type.
const declareYourself = " first, or set its type with DefineSinkType"

// poorerTypes returns a difference for each column of a layout that says less than its source, or compares differently.
// A type that the job has chosen is no difference.
func (s *Table) poorerTypes(layout *dialect.Layout) (out []report.Difference) {
	for i, c := range s.Input.Columns {
		if c.Sink != "" {
			continue
		}
		add := func(cause, remedy string) {
			if cause != "" {
				out = append(out, report.Difference{Code: report.TypePoorer, Column: c.Name, Cause: cause, Remedy: remedy + declareYourself})
			}
		}
		digits := s.Dialect.Traits().NumberDigits
		switch wide := c.Numeral != nil || c.Type.Kind == record.Decimal && c.Type.Precision > digits; {
		case digits == 0 || !wide:
			add(poorerType(c, layout.Columns[i].Type))
		case !s.inKey(i):
			add(fmt.Sprintf("decimals that may have more than %d digits are stored as text, and compare as text", digits),
				"if the values have fewer digits, create the table with a DECIMAL column")
		}
		if s.isUnique(i) && ignoresCase(c) && s.respectsCase(layout.Columns[i]) {
			add("the source ignores case in this unique column and the target does not, "+
				"so it accepts duplicates and lookups find fewer rows",
				"create the table with a column that ignores case, such as citext in PostgreSQL or TEXT COLLATE NOCASE in SQLite,")
		}
	}
	return out
}

// poorerType returns how a declared type says less than that of an input column, and the beginning of a remedy, or "".
func poorerType(c record.Column, declared string) (cause, remedy string) {
	source, lower := strings.ToLower(c.Source), strings.ToLower(declared)
	isText := textType.MatchString(declared)
	unconstrained := source == "numeric" && (c.Numeral != nil || c.Type.Equal(record.DecimalOf(38, 18)))
	switch {
	case isText && c.Type.Kind == record.String && structuredType.MatchString(source):
		return fmt.Sprintf("%s becomes %s, which accepts any text and compares as text", structuredType.FindString(source), declared),
			"create the table with a type or a check constraint that suits the column"
	case isText && (c.Numeral != nil || c.Type.Kind == record.Decimal):
		return "decimals are stored as text, and compare as text",
			"if the values have fewer digits, create the table with a DECIMAL column"
	case unconstrained && strings.Contains(declared, "("):
		return "an unconstrained numeric becomes " + declared + ", which pads each value to its scale and limits its digits",
			"create the table with the precision and scale that the values need"
	case c.Type.Kind == record.TimestampTZ && strings.HasPrefix(lower, "datetime") && !strings.HasPrefix(lower, "datetimeoffset"):
		return "instants are stored in " + declared + ", which has no time zone, as local times of the sink's zone",
			"if the values are within its range, create the table with a TIMESTAMP column"
	}
	return "", ""
}

// isUnique reports whether a column is in the primary key or in a unique key of the input.
func (s *Table) isUnique(i int) bool {
	name := s.Input.Columns[i].Name
	if key := s.Input.PrimaryKey; key != nil && slices.Contains(key.Columns, name) {
		return true
	}
	inUniqueKey := func(k record.ConstraintKey) bool { return k.Kind == record.UniqueKey && hasColumn(k, name) }
	return slices.ContainsFunc(s.Input.Constraints, inUniqueKey)
}

// ignoresCase reports whether the source takes texts of a column for equal that differ only in case.
func ignoresCase(c record.Column) bool {
	if c.Verbatim { // the target gets the same type and collation, or reports that it lacks them
		return false
	}
	byCollation := strings.HasSuffix(c.Collation, "_ci") || strings.EqualFold(c.Native.Collation, "NOCASE")
	return byCollation && textType.MatchString(c.Source) || c.Source == "citext"
}

// respectsCase reports whether a created column is known to tell upper case from lower case.
func (s *Table) respectsCase(c dialect.LayoutColumn) bool {
	if c.Collation != "" {
		return !strings.HasSuffix(c.Collation, "_ci")
	}
	d, ok := s.Dialect.(dialect.Definer)
	return ok && d.Flavor() != sqltext.MySQL
}
