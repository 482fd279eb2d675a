// Package postgres is the Jdbc dialect of PostgreSQL, and of CockroachDB, Greenplum, openGauss, Kingbase and Redshift.
//
// Start with New in postgres.go. The type family has what all of these databases share, server what only PostgreSQL can do,
// and variant the replacements for the others, each of which has its own file. driver.go adapts pgconn to database/sql, and
// package pgbinary converts values.
//
// The queries of variant must never use what only newer versions of PostgreSQL have.
package postgres
