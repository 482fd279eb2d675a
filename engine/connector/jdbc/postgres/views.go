package postgres

// Views implements dialect.Native.
func (server) Views(names string) string {
	return `SELECT pg_get_viewdef(c.oid) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('v', 'm') AND lower(c.relname) IN (` + names + `) AND (pg_table_is_visible(c.oid) OR lower(n.nspname) IN (` + names + `))`
}
