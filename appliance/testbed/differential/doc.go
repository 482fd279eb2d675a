// Package differential tests that a copy equals its source, or that the job says where it does not. Seeded generators fill PostgreSQL,
// MySQL, MariaDB and SQLite, the program copies each to each, and the databases' own clients read both sides.
package differential
