package sink

import (
	"context"
	"database/sql"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// warnOfLooseKey names the key columns in which an existing table takes texts for equal that may differ in the input. Their rows are not
// rejected: a key that arrives in another case may as well be that of the same row, which has changed.
func (s *sink) warnOfLooseKey(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, log *slog.Logger) error {
	d, ok := s.Dialect.(dialect.KeyComparer)
	if !ok || info == nil || !s.Upserts() {
		return nil
	}
	for _, k := range s.Keys {
		in, stored := s.Input.Columns[k], s.StoredColumn(info, k)
		if stored == nil || in.Type.Kind != record.String || in.Source == "uuid" || in.Numeral != nil { // these have one text for each value
			continue
		}
		if in.Native.Collation != "" && in.Native.Collation == stored.Native.Collation && in.Source == stored.Source {
			continue
		}
		loose, err := d.LooseComparison(ctx, conn, s.Path, *stored)
		if err != nil {
			return err
		}
		sameInSource := in.Source != "" && (loose == in.Source || loose == in.Collation)
		if loose != "" && !sameInSource {
			log.Warn("the table may treat different keys as equal, such as those that differ in case, accents or trailing spaces, and their rows then replace each other; "+
				"to keep them apart, make the column a varchar with a binary collation that does not pad", "table", s.table(), "column", stored.Name, "comparison", loose)
		}
	}
	return nil
}

// warnOfSharedTarget names the input tables that have one target only because their names are equal without schema and database. Of the
// sinks that write to the table, the first one warns.
func (s *sink) warnOfSharedTarget(sinks []plugin.Sink) {
	var inputs []string
	for _, c := range sinks {
		other, ok := c.(*sink)
		sameTarget := ok && other.own == nil && other.namedByInput && other.Path.Table == s.Path.Table
		if !sameTarget || slices.Contains(inputs, other.Input.Table()) {
			continue
		}
		if len(inputs) == 0 && other != s {
			return
		}
		inputs = append(inputs, other.Input.Table())
	}
	if len(inputs) > 1 && s.Log != nil {
		s.Log.Warn("several tables are written to one, where rows with equal keys replace each other; to keep them apart, use ${schema_name} or ${database_name} in the option table",
			"tables", strings.Join(inputs, ", "), "target", s.table())
	}
}
