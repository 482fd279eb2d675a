// Package record defines what flows through a job: types, schemas, batches of rows in Arrow arrays, and the events
// that travel between them.
//
// Start with Batch (batch.go), then read Schema (schema.go), Type (type.go) and Event (event.go). changes.go describes
// how updates are represented. select.go, take.go and partition.go make new batches from the rows of another.
//
// Batches and frozen schemas are shared between goroutines, so no function here changes one that has been handed on:
// an operation returns a new batch, which may share memory with the old one. The package does no I/O and imports no
// other package of the program.
package record
