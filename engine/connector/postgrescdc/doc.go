// Package postgrescdc is the source Postgres-CDC. It copies tables of PostgreSQL, and then follows their changes through
// logical replication with pgoutput. Package cdc has what all databases share.
//
// Start reading at database.go, which implements cdc.Database, then stream.go and receive.go, which turn the replication
// protocol into events. The log has no DDL, so watch.go derives schema changes from the catalog. reserve.go, claim.go
// and release.go manage the replication slot.
//
// The scripts in testdata show what it makes of each statement, and run without a server (script_test.go).
//
// The package must never publish a table if that would make the application's UPDATE and DELETE statements fail
// (identity.go), and never continue from a checkpoint whose log the slot has lost (slot.go).
package postgrescdc
