package sink

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// numberType matches the types whose values are numbers even if they are read as text.
var numberType = lazyregexp.New(`(?i)^(numeric|number|dec|money)`)

// numericKeyTests returns the tests for a key column in which the table turns the texts of input column i into numbers, so that 01 and 1
// would be one key. stored is nil if the sink has yet to create the table.
func (s *sink) numericKeyTests(i int, stored *record.Column, declared string, p fit.Precision) []*narrowColumn {
	in := s.Input.Columns[i]
	storedAsNumber := stored != nil && stored.Type.Kind.Numeric() && s.Dialect.Traits().Typed
	numeric := (p.Kind == record.Decimal && !p.Array) || storedAsNumber
	if !numeric || in.Type.Kind != record.String || in.Numeral != nil {
		return nil
	}
	if in.Verbatim && numberType.MatchString(in.Source) {
		return nil
	}
	column := func(test fit.TextTest, allowed bool) *narrowColumn {
		c := &narrowColumn{index: i, declared: declared, numericKey: true, allowed: allowed, exact: test.OnStrings()}
		if dialect.HasLiterals(s.Dialect, in) {
			c.exact = s.literalTest(in, test, false)
		}
		return c
	}
	typed := s.Dialect.Traits().Typed
	plain := func(text []byte) bool { return fit.PlainNumber(text) || !fit.ReadsAsNumber(text, typed) }
	sameScale := func(text []byte) bool { return !fit.PlainNumber(text) || p.KeepsScale(text) }
	if s.rounding == plugin.RoundAllow {
		return []*narrowColumn{column(func(text []byte) bool { return plain(text) && sameScale(text) }, true)}
	}
	// Files often have 1.5 for a decimal(10,2), and hardly ever 1.50 as another key.
	return []*narrowColumn{column(plain, false), column(sameScale, s.rounding == plugin.RoundAuto)}
}
