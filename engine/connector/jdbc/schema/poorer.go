package schema

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

var (
	// textType matches the types that take any text.
	textType = lazyregexp.New(`(?i)^(n?(var)?char|(tiny|medium|long)?text|n?clob|string)`)
	// structuredType matches the types whose values are passed as text, although the database validates and interprets them.
	structuredType = lazyregexp.New(`(?i)^(jsonb?|uuid|uniqueidentifier|xml|inet[46]?|cidr|macaddr8?|interval|tsvector|hstore|` +
		`(int[48]|num|ts|tstz|date)(multi)?range|point|bit|set)\b`)
)

// declareYourself ends the remedies for a poorer type.
const declareYourself = " first, or set its type with DefineSinkType"

// poorerTypes returns a difference for each column of a layout that says less than its source, or compares differently.
// A type that the job has chosen is no difference. defined is nil without create_constraints.
func (s *Table) poorerTypes(layout *dialect.Layout, defined *Definitions) (out []report.Difference) {
	for i, c := range s.Input.Columns {
		if c.Sink != "" {
			continue
		}
		add := func(cause, remedy string) {
			if cause != "" {
				out = append(out, report.Difference{Code: report.TypePoorer, Origin: report.Predicted,
					Column: c.Name, Cause: cause, Remedy: remedy + declareYourself})
			}
		}
		if loss, lost := s.columnLoss(i, layout.Columns[i].Type); lost {
			out = append(out, loss)
		} else {
			add(poorerType(c, layout.Columns[i].Type))
		}
		if s.Input.IsUnique(c.Name) && ignoresCase(c) && s.respectsCase(layout.Columns[i]) {
			effect := "so it accepts duplicates and lookups find fewer rows"
			if defined.addsCaselessKeys(s) {
				effect = "so lookups find fewer rows; an index refuses duplicates that differ only in case"
			}
			add("the source ignores case in this unique column and the target does not, "+effect,
				"create the table with a column that ignores case, such as citext in PostgreSQL or TEXT COLLATE NOCASE in SQLite,")
		}
		losesAccents := strings.HasSuffix(c.Collation, "_ai_cs") && strings.HasSuffix(layout.Columns[i].Collation, "_bin")
		if s.Input.IsUnique(c.Name) && losesAccents {
			add("the source ignores accents in this unique column and the target does not, so it accepts duplicates and lookups find fewer rows",
				"create the table with a collation that suits the column")
		}
	}
	return out
}

// ReportStoredTypes reports the columns of an existing table in which the values of the input lose their meaning.
func (s *Table) ReportStoredTypes(info *dialect.TableInfo, to report.Reporter) {
	for i := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if stored == nil || slices.Contains(info.Generated, stored.Name) {
			continue
		}
		if loss, lost := s.columnLoss(i, dialect.StoredType(*stored)); lost {
			s.reportAll(to, loss)
		}
	}
}

// columnLoss is loss for input column i. A wide decimal in a key is text on purpose, because a rounded key would merge rows.
func (s *Table) columnLoss(i int, declared string) (report.Difference, bool) {
	if s.exceedsNumbers(s.Input.Columns[i]) && s.inKey(i) {
		return report.Difference{}, false
	}
	d, lost := s.loss(s.Input.Columns[i], declared)
	if lost && s.Input.Columns[i].Content == record.JSON && s.isIndexed(i) {
		d.Remedy = "JSON in a key or an index stays text; create the table with a JSON column and without that index" + declareYourself
	}
	return d, lost
}

// exceedsNumbers reports whether a column has decimals that the database can keep only as text.
func (s *Table) exceedsNumbers(c record.Column) bool {
	digits := s.Dialect.Traits().NumberDigits
	return digits > 0 && (c.Numeral != nil || (c.Type.Kind == record.Decimal && c.Type.Precision > digits))
}

// loss returns what the values of an input column lose in a declared type, or false.
func (s *Table) loss(c record.Column, declared string) (report.Difference, bool) {
	types := s.Dialect.TypeTable()
	d, lost := types.Loss(c, declared)
	if !lost && quotesElements(c, declared) {
		return report.Difference{Code: report.TypePoorer, Origin: report.Predicted, Column: c.Name,
			Cause:  "the JSON values in an array are stored as strings in a JSON array",
			Remedy: "make the array one JSON value in the source's query, as to_jsonb does in PostgreSQL"}, true
	}
	if !lost || strings.EqualFold(s.WithoutForeignType(c).Source, declared) {
		return report.Difference{}, false
	}
	switch {
	case s.exceedsNumbers(c):
		d.Cause = fmt.Sprintf("decimals that may have more than %d digits are stored as text, and compare as text",
			s.Dialect.Traits().NumberDigits)
		d.Remedy = "if the values have fewer digits, create the table with a DECIMAL column" + declareYourself
	case dialect.IsBridged(s.Dialect) && s.hasOtherLocalForm(c): // without a mark, the column gets the source's local times
	case c.Type.Kind == record.TimestampTZ && s.InUTC && keepsInstantsInUTC(types, declared):
		if s.NativeTypes { // the column has the times of UTC, so no instant is lost
			d.Origin = report.Chosen
			break
		}
		d = d.Advise("set env.types = native to accept local times in UTC; %s", d.RemedyParts.In(d.Remedy))
	}
	return d, true
}

// quotesElements reports whether a column with arrays of JSON values is stored as a JSON array of their texts.
func quotesElements(c record.Column, declared string) bool {
	isJSON := strings.EqualFold(declared, "json") || strings.EqualFold(declared, "jsonb")
	return isJSON && c.Sink == "" && c.Type.Kind == record.Array && c.Content == record.JSON
}

// keepsInstantsInUTC reports whether a type is the database's best for instants, because it has no wide type with a zone.
func keepsInstantsInUTC(types *typemap.Table, declared string) bool {
	best, _ := types.Declare(record.Column{Type: record.Of(record.TimestampTZ)}, true) // "" is no known type
	created, known := types.Find(best)
	stored, _ := types.Find(declared)
	return known && slices.Equal(created.Names, stored.Names)
}

// poorerType returns how a created type says less than the source's in a way that a typemap.Table does not know, and the
// beginning of a remedy, or "".
func poorerType(c record.Column, declared string) (cause, remedy string) {
	source := strings.ToLower(c.Source)
	unconstrained := source == "numeric" && (c.Numeral != nil || c.Type.Equal(record.DecimalOf(38, 18)))
	switch isText := textType.MatchString(declared); {
	case isText && c.Type.Kind == record.String && c.Content == "" && structuredType.MatchString(source):
		return fmt.Sprintf("%s becomes %s, which accepts any text and compares as text", structuredType.FindString(source), declared),
			"create the table with a type or a check constraint that suits the column"
	case unconstrained && strings.Contains(declared, "(") && !strings.Contains(declared, "TEXT"):
		return "an unconstrained numeric becomes " + declared + ", which pads each value to its scale and limits its digits",
			"create the table with the precision and scale that the values need"
	}
	return "", ""
}

// ignoresCase reports whether the source takes texts of a column for equal that differ only in case.
func ignoresCase(c record.Column) bool {
	if c.Verbatim && c.Collation == "" { // except in MySQL, the target gets the same type and collation, or reports that it lacks them
		return false
	}
	byCollation := isCaseless(c.Collation) || strings.EqualFold(c.Native.Collation, "NOCASE")
	return (byCollation && textType.MatchString(c.Source)) || c.Source == "citext"
}

// isCaseless reports whether a collation of MySQL or MariaDB ignores case. One with two levels of weights has none for case.
func isCaseless(collation string) bool {
	return strings.HasSuffix(collation, "_ci") || strings.HasSuffix(collation, "_w2")
}

// respectsCase reports whether a created column is known to tell upper case from lower case.
func (s *Table) respectsCase(c dialect.LayoutColumn) bool {
	if c.Collation != "" {
		return !isCaseless(c.Collation)
	}
	return s.Dialect.Abilities().Native != nil && s.Dialect.Traits().Collations == ""
}
