package postgres

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// pgText writes rows for COPY in text format, for columns whose binary format Seikan does not know.
type pgText struct {
	names    []string
	printers []printer
	columns  []arrow.Array
	value    []byte
}

// newPgText returns nil if a column can only be written by statements.
func newPgText(d family, s *dialect.Target, columns []int) *pgText {
	t := &pgText{names: s.Names(columns)}
	for _, i := range columns {
		print, typ := conversion(s, i), s.Input.Columns[i].Type
		if print == nil {
			if to := s.Existing(i); typ.Kind == record.Bytes && to != nil && to.Type.Kind != record.Bytes { // in its binary format, as of uuid
				return nil
			}
			var err error
			if print, err = d.printer(typ); err != nil {
				return nil
			}
		}
		t.printers = append(t.printers, print)
	}
	return t
}

func (t *pgText) Bind(columns []arrow.Array) { t.columns = columns }

// pgEscapes has the letter that follows a backslash for each byte that cannot be sent as it is.
var pgEscapes = [256]byte{'\\': '\\', '\t': 't', '\n': 'n', '\r': 'r'}

func (t *pgText) Row(dst []byte, row int) (_ []byte, err error) {
	start := len(dst)
	for i, print := range t.printers {
		if i > 0 {
			dst = append(dst, '\t')
		}
		if t.columns[i].IsNull(row) {
			dst = append(dst, `\N`...)
			continue
		}
		if t.value, err = print(t.value[:0], t.columns[i], row); err != nil {
			return dst[:start], advice.Errorf("column %s: %w", advice.Column(t.names[i]), err)
		}
		if at := bytes.IndexByte(t.value, 0); at >= 0 {
			return dst[:start], advice.Errorf("column %s: character %d is NUL, which PostgreSQL cannot store in a string",
				advice.Column(t.names[i]), at+1)
		}
		plain := 0
		for at, c := range t.value {
			if letter := pgEscapes[c]; letter != 0 {
				dst = append(append(dst, t.value[plain:at]...), '\\', letter)
				plain = at + 1
			}
		}
		dst = append(dst, t.value[plain:]...)
	}
	return append(dst, '\n'), nil
}
