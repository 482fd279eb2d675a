package sink

import (
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// splitTable splits the option table into schema and table. Dots in the names of the input table and its schema, which a placeholder has put
// there, do not split it.
func splitTable(name string, input record.TablePath) (schema, table string) {
	if schema, ok := strings.CutSuffix(name, "."+input.Table); ok && schema == input.Schema {
		return schema, input.Table
	}
	dot := strings.IndexByte(name, '.')
	if at := strings.LastIndex(name, input.Table); dot < 0 || at >= 0 && dot >= at && dot < at+len(input.Table) {
		return "", name
	}
	return name[:dot], name[dot+1:]
}

// columnName returns the name that an input column has in the table.
func (s *sink) columnName(input string) string {
	name := cased(input, s.ide)
	if d, ok := s.Dialect.(dialect.NameLimiter); ok {
		return d.ColumnName(name)
	}
	return name
}

// checkCutNames reports columns whose names are too long for the database. It fails if two of them become one.
func (s *sink) checkCutNames() error {
	for i, c := range s.Input.Columns {
		if s.Columns[i] == cased(c.Name, s.ide) {
			continue
		}
		for k, other := range s.Columns {
			if k != i && s.Dialect.SameName(other, s.Columns[i]) {
				return retry.Permanent(fmt.Errorf("table %s: the name of column %s is too long for %s, and when truncated collides with %s; rename one in a transform",
					s.Input.Table(), c.Name, s.Dialect.Name(), s.Input.Columns[k].Name))
			}
		}
		if s.runLog != nil {
			s.runLog.Warn("the name of a column is too long for "+s.Dialect.Name()+" and is truncated", "table", s.table(), "column", c.Name, "name", s.Columns[i])
		}
	}
	return nil
}
