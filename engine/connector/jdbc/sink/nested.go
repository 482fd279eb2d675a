package sink

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// reportEscapes reports the nested values of a batch that the server may misread.
func (s *sink) reportEscapes(b *record.Batch, to report.Reporter) {
	parser := s.Dialect.Abilities().NestedParser
	if parser == nil || s.Info == nil {
		return
	}
	for i, c := range b.Schema.Columns {
		stored := s.Info.Schema.Index(s.Columns[i])
		if c.Type.Kind >= record.Array && stored >= 0 && parser.MisreadsEscapes(s.Info.Schema.Columns[stored]) {
			dialect.ReportEscapes(b, i, to)
		}
	}
}
