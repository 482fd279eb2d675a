// Package mysql is the Jdbc dialect of MySQL and MariaDB, and of TiDB, OceanBase, Doris and StarRocks.
//
// Start with New in mysql.go. The type family has what all of these databases share, server what only MySQL and MariaDB can
// do, and variant the replacements for the others, each of which has its own file.
//
// DDL ends a transaction in MySQL, so a step that has DDL must never rely on a rollback: it must be safe to repeat.
package mysql
