package schema

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

func TestTheUniqueKeyByWhichRowsAreWrittenIsNotDropped(t *testing.T) {
	table := oneColumn(t, dialectOf(jdbcurl.MySQL), "int", 0)
	closed := newSQLite(t).conn
	must(t, closed.Close())
	for column, want := range map[string]bool{"c": false, "other": true} {
		change := &record.SchemaChange{Changes: []record.ColumnChange{{Kind: record.DropUnique, Columns: []string{column}}}}
		err := table.DropUniqueKeys(t.Context(), closed, change)
		expect(t, "dropping the unique key on "+column+" reaches the target", err != nil, want)
	}
}
