package sqlite

import "seikan/engine/record"

// DropUnique implements dialect.KeyChanger. SQLite refuses the statement for a constraint in CREATE TABLE.
func (d files) DropUnique(_ record.TablePath, name string) []string {
	return []string{"DROP INDEX " + d.Quote(name)}
}

// ReplacePrimaryKey implements dialect.KeyChanger. SQLite would have to create the table again.
func (files) ReplacePrimaryKey(record.TablePath, string, []string) string { return "" }
