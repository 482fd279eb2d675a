package clickhouse

import (
	"cmp"
	"context"
	"fmt"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/record"
)

var _ warehouse.Comparer = (*server)(nil)

// HasValues implements warehouse.Comparer. The text of a tuple is never null, and makes NaN equal to itself.
func (s *server) HasValues(ctx context.Context, t *warehouse.Table, column string) (bool, error) {
	found, err := s.Query(ctx, "SELECT type, default_expression FROM system.columns WHERE default_kind != 'EPHEMERAL' AND database = "+
		literal(t.Path.Database)+" AND table = "+literal(t.Path.Table)+" AND name = "+literal(column))
	if len(found) == 0 {
		return false, err
	}
	typ := literal(found[0][0])
	value := cmp.Or(found[0][1], "defaultValueOfTypeName("+typ+")")
	const query = "SELECT 1 FROM %s WHERE toString(tuple(%s)) != toString(tuple(CAST(%s, %s))) LIMIT 1"
	rows, err := s.Query(ctx, fmt.Sprintf(query, s.table(t.Path), s.Quote(column), value, typ))
	return len(rows) > 0, err
}

// rowsPerComparison limits the hashes that the server holds in memory.
const rowsPerComparison = 10_000_000

// Contains implements warehouse.Comparer.
func (s *server) Contains(ctx context.Context, other record.TablePath, rows int64, t *warehouse.Table) (bool, error) {
	names := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		names[i] = c.Name
	}
	hash := "sipHash64(toString(tuple(" + warehouse.QuoteAll(s, names) + ")))"
	parts := rows/rowsPerComparison + 1
	for part := range parts {
		inPart := fmt.Sprintf("modulo(%s, %d) = %d", hash, parts, part)
		const query = "SELECT 1 FROM %[1]s WHERE %[3]s AND %[4]s NOT IN (SELECT %[4]s FROM %[2]s WHERE %[3]s) LIMIT 1"
		missing, err := s.Query(ctx, fmt.Sprintf(query, s.table(t.Path), s.table(other), inPart, hash))
		if err != nil || len(missing) > 0 {
			return false, err
		}
	}
	return true, nil
}
