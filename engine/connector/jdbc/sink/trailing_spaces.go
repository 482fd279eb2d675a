package sink

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var (
	// fixedText matches a type that pads its texts, with its length.
	fixedText = lazyregexp.New(`(?i)^char(?:acter)?\((\d+)\)`)
	// paddedSource matches the types of any source whose trailing spaces are padding.
	paddedSource = lazyregexp.New(`(?i)^(n?char|character|bpchar) ?(\(|$)`)
)

// trailingSpaces returns the alterations of texts in char(n), which cannot tell their trailing spaces from its padding.
func (s *sink) trailingSpaces() (out []alteration) {
	if s.Dialect.Abilities().Server == nil {
		return nil
	}
	returnsPadding := s.Dialect.Traits().Flavor == sqltext.PostgreSQL
	for _, i := range s.Stored() {
		in := s.Input.Columns[i]
		declared, _ := s.declaredType(s.Info, i)
		match := fixedText.FindStringSubmatch(declared)
		if match == nil || in.Type.Kind != record.String || paddedSource.MatchString(in.Source) {
			continue
		}
		length, _ := strconv.Atoi(match[1]) // the pattern has only digits
		keeps := fit.TextTest(func(text []byte) bool {
			return !bytes.HasSuffix(text, []byte(" ")) || (returnsPadding && utf8.RuneCount(text) == length)
		})
		out = append(out, s.alteration(i, failing(keeps.OnStrings()), report.ValuesChanged,
			"strings end in spaces, which a char column takes for padding",
			"make it a text column to keep them"))
	}
	return out
}
