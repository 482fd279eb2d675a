package mysql

// KeepOrder implements dialect.OrderKeeper. MariaDB ignores ORDER BY in a subquery without LIMIT, and MySQL may.
func (server) KeepOrder() string { return "LIMIT 18446744073709551615" }
