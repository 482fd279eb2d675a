package sqlite

import "seikan/engine/record"

// DropUnique implements dialect.TableChanger. SQLite refuses the statement for a constraint in CREATE TABLE.
func (d files) DropUnique(_ record.TablePath, name string) []string {
	return []string{"DROP INDEX " + d.Quote(name)}
}

// ReplacePrimaryKey implements dialect.TableChanger. SQLite would have to create the table again.
func (files) ReplacePrimaryKey(record.TablePath, string, []string) string { return "" }
