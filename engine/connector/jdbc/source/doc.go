// Package source is the Jdbc source, which reads tables and queries of SQL databases. Capture does the same for the first
// phase of change data capture.
//
// Start with New, which describes the tables (table.go). The enumerator divides each table into ranges with a planner
// (plan.go). A splitReader reads one range in the order of the key (read.go, statement.go), so that the key of the last row
// is the position from which it can resume.
//
// The source never writes to the database. Split IDs, bounds and position tokens are stored in checkpoints and ledgers, so
// their encoding must not change.
package source
