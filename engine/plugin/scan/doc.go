// Package scan turns a function that reads a split into a source. It provides the enumerator, positions, batches and
// rejected rows, and lets checkpoints pass while the function waits for its server.
//
// Start reading at [Source], which a connector fills in. reader.go turns what the connector emits into batches, and
// schema.go has helpers for the source's table.
//
// A split's position must never contain a token before all items that were emitted with the token have been returned
// or rejected, because a restored job would skip the rest.
package scan
