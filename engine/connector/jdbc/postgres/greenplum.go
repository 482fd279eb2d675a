package postgres

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// greenplumDialect is for Greenplum 6 and 7. Only 7 has ON CONFLICT.
type greenplumDialect struct{ variant }

func (greenplumDialect) Upsert([]string, []string) string { return "" }

// Shape implements dialect.TableShaper. The rows are distributed by the key, which every unique index must contain. So other indexes are not
// unique.
func (greenplumDialect) Shape(t dialect.NewTable) []string {
	if len(t.Keys) == 0 {
		t.Usual[0] += "\nDISTRIBUTED RANDOMLY"
	} else {
		t.Usual[0] += "\nDISTRIBUTED BY (" + strings.Join(t.Keys, ", ") + ")"
	}
	for i, s := range t.Usual {
		t.Usual[i] = strings.Replace(s, "CREATE UNIQUE INDEX", "CREATE INDEX", 1)
	}
	return t.Usual
}
