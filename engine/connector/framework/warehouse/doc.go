// Package warehouse is the sink that ClickHouse, Doris and StarRocks share. It creates and alters tables, checks each
// value against its column, and turns the rows of all tables into large loads with the last change per key.
//
// A connector implements Server (server.go), which is the place to start. sink.go plans a table, and template.go,
// savemode.go and staging.go prepare it. writer.go queues the rows that binding.go has converted, and deliver.go loads
// them. alter.go follows schema changes, and prune.go deletes rows after a resync. count.go and types.go serve the run
// report, and repair.go serves verify.
//
// The package must never pass an inserted value that the server would change silently, have two loads of one writer in
// flight for the same table, or let a checkpoint pass while rows are waiting.
package warehouse
