package postgres

import (
	"strings"

	"seikan/engine/record"
)

// DropUnique implements dialect.TableChanger. A constraint has the name of its index.
func (d family) DropUnique(table record.TablePath, name string) []string {
	index := table
	index.Table = name
	return []string{"ALTER TABLE " + d.Table(table) + " DROP CONSTRAINT IF EXISTS " + d.Quote(name), "DROP INDEX IF EXISTS " + d.Table(index)}
}

// ReplacePrimaryKey implements dialect.TableChanger.
func (d family) ReplacePrimaryKey(table record.TablePath, old string, columns []string) string {
	statement := "ALTER TABLE " + d.Table(table)
	if len(columns) == 0 {
		return statement + " DROP CONSTRAINT " + d.Quote(old)
	}
	if old != "" {
		statement += " DROP CONSTRAINT " + d.Quote(old) + ","
	}
	return statement + " ADD PRIMARY KEY (" + strings.Join(columns, ", ") + ")"
}
