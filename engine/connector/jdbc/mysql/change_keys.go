package mysql

import (
	"strings"

	"seikan/engine/record"
)

// DropUnique implements dialect.TableChanger.
func (d family) DropUnique(table record.TablePath, name string) []string {
	return []string{"ALTER TABLE " + d.Table(table) + " DROP INDEX " + d.Quote(name)}
}

// ReplacePrimaryKey implements dialect.TableChanger.
func (d family) ReplacePrimaryKey(table record.TablePath, old string, columns []string) string {
	statement := "ALTER TABLE " + d.Table(table)
	if len(columns) == 0 {
		return statement + " DROP PRIMARY KEY"
	}
	if old != "" {
		statement += " DROP PRIMARY KEY,"
	}
	return statement + " ADD PRIMARY KEY (" + strings.Join(columns, ", ") + ")"
}
