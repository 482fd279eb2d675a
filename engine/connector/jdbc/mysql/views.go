package mysql

// Views implements dialect.Native.
func (server) Views(names string) string {
	return `SELECT view_definition, '', '' FROM information_schema.views
WHERE LOWER(table_name) IN (` + names + `) AND (table_schema = DATABASE() OR LOWER(table_schema) IN (` + names + `))
UNION ALL SELECT routine_definition, routine_name, CONCAT(CHAR(96 USING ascii), routine_schema, CHAR(96 USING ascii)) FROM information_schema.routines
WHERE LOWER(routine_name) IN (` + names + `) AND (routine_schema = DATABASE() OR LOWER(routine_schema) IN (` + names + `))`
}
