package notekey

// SkippedTable is "true" if the source does not read a table, because its only sink would get the rows twice. Since 0.6.0.
func SkippedTable(pipeline int, table string) Key { return key("skipped table %d %s", pipeline, table) }
