package postgres

import (
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// pgText writes rows for COPY in text format, for columns whose binary format Seikan does not know.
type pgText struct {
	targets []pgbinary.Target
	binders []func(arrow.Array) dialect.Cell
	columns []arrow.Array
	cells   []dialect.Cell
}

func newPgText(d family, from []record.Type, to []pgbinary.Target) (*pgText, error) {
	t := &pgText{targets: to, cells: make([]dialect.Cell, len(to))}
	for _, typ := range from {
		bind, err := d.Binder(typ)
		if err != nil {
			return nil, err
		}
		t.binders = append(t.binders, bind)
	}
	return t, nil
}

func (t *pgText) Bind(columns []arrow.Array) {
	t.columns = columns
	for i, c := range columns {
		t.cells[i] = t.binders[i](c)
	}
}

var pgEscapes = strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`, "\r", `\r`)

func (t *pgText) Row(dst []byte, row int) ([]byte, error) {
	start := len(dst)
	for i, cell := range t.cells {
		if i > 0 {
			dst = append(dst, '\t')
		}
		if t.columns[i].IsNull(row) {
			dst = append(dst, `\N`...)
			continue
		}
		v, err := cell(row)
		if err != nil {
			return dst[:start], fmt.Errorf("column %s: %w", t.targets[i].Name, err)
		}
		switch x := v.(type) {
		case []byte:
			dst = fmt.Appendf(dst, `\\x%x`, x)
		case string:
			if at := strings.IndexByte(x, 0); at >= 0 {
				return dst[:start], fmt.Errorf("column %s: character %d is NUL, which PostgreSQL cannot store in a text", t.targets[i].Name, at+1)
			}
			dst = append(dst, pgEscapes.Replace(x)...)
		}
	}
	return append(dst, '\n'), nil
}
