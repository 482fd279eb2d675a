package postgres

// kingbaseDialect is for KingbaseES, whose SQL is that of PostgreSQL 12.
type kingbaseDialect struct{ variant }
