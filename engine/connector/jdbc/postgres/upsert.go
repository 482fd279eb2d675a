package postgres

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// UpsertInto implements dialect.TableUpserter.
func (d server) UpsertInto(s *dialect.Target) string {
	if deletesFirst(s) {
		return ""
	}
	return d.upsertInto(s.Path, s.Info, s.Names(s.Keys), s.Names(s.Updated()))
}

// deletesFirst reports whether the key is deferrable, which ON CONFLICT does not support, and nothing is lost by deleting a row and inserting it
// again.
func deletesFirst(s *dialect.Target) bool {
	if s.Info == nil || len(s.Info.Deferrable) == 0 || len(s.Stored())+len(s.Info.Generated) < len(s.Info.Schema.Columns) {
		return false
	}
	keys := slices.Sorted(slices.Values(s.Names(s.Keys)))
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Info.Deferrable)), func(k []string) bool { return slices.Equal(slices.Sorted(slices.Values(k)), keys) })
}

// upsertInto is Upsert for a table that may have columns GENERATED ALWAYS AS IDENTITY. They cannot be updated, so the statement fails for a row
// that would change one. info may be nil.
func (d family) upsertInto(path record.TablePath, info *dialect.TableInfo, keys, others []string) string {
	var updated, fixed, tests []string
	for _, name := range others {
		if info == nil || !slices.Contains(info.Identity, name) {
			updated = append(updated, name)
			continue
		}
		// A cast is the only way for an expression to fail with a text.
		column := d.Quote(name)
		message := strings.ReplaceAll("column "+name+" is GENERATED ALWAYS and cannot be changed to ", "'", "''")
		fixed = append(fixed, name)
		tests = append(tests, "WHEN "+d.Quote(path.Table)+"."+column+" <> EXCLUDED."+column+" THEN ('"+message+"' || EXCLUDED."+column+")::boolean")
	}
	if len(fixed) == 0 {
		return d.Upsert(keys, others)
	}
	where := " WHERE CASE " + strings.Join(tests, " ")
	if len(updated) == 0 {
		return " ON CONFLICT (" + strings.Join(dialect.QuoteAll(d, keys), ", ") + ") DO UPDATE SET " + d.Quote(fixed[0]) + " = DEFAULT" + where + " ELSE false END"
	}
	return d.Upsert(keys, updated) + where + " ELSE true END"
}
