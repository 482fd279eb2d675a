// Package dryrun tests that seikan check agrees with seikan run, and changes nothing. A seeded generator makes jobs and existing
// targets on PostgreSQL, MySQL, SQLite and ClickHouse. Start reading at TestCheckAgreesWithRun.
package dryrun
