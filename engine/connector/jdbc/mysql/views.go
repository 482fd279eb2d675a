package mysql

// Views implements dialect.Native.
func (server) Views(names string) string {
	return `SELECT view_definition FROM information_schema.views
WHERE LOWER(table_name) IN (` + names + `) AND (table_schema = DATABASE() OR LOWER(table_schema) IN (` + names + `))`
}
