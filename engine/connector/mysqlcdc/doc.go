// Package mysqlcdc is the source MySQL-CDC. It copies tables of MySQL and MariaDB, and then follows their changes in the
// binary log. Package cdc has what all databases share.
//
// Start reading at database.go, which implements cdc.Database, then log.go, which turns binary log events into events
// of package cdc. rows.go and values.go decode rows. statement.go and ddl.go parse DDL and apply it to the table
// definitions. snapshotposition.go determines which transactions a snapshot contains. Most tests need no
// server: they replay its answers, as tape_test.go explains.
//
// The package must never skip an event that may have changed rows of the job's tables: it reports the table, or fails.
package mysqlcdc
