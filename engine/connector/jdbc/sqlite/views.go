package sqlite

// Views implements dialect.Native.
func (files) Views(names string) string {
	return `SELECT sql, '', '' FROM sqlite_schema WHERE type = 'view' AND lower(name) IN (` + names + `)`
}
