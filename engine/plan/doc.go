// Package plan turns a job file into a Plan: a checked graph, divided into pipelines, with the schema of every edge
// and the delivery guarantee of every path.
//
// Start reading at the types in plan.go, and then at Build in build.go, which takes these steps:
//
//  1. env.go reads the env block, and graph.go connects the other blocks by their names.
//  2. build.go creates the sources, and transforms.go creates each transform to learn its output.
//  3. Each source becomes a Pipeline with all that its rows reach. sinks.go creates a sink for each table, and
//     groups.go says which of them share a writer.
//  4. The whole is checked: the delivery guarantees (guarantee.go), save modes that would delete an input
//     (replace.go), and changes that would not reach a target (changes.go).
//
// Check (check.go) finds the problems that need no plugin to be created, and connects to nothing.
//
// Planning may connect to read schemas, but must never change a source or a target: it also runs for a mere check, and
// again on every node that takes part in a job. Connectors declare facts through the interfaces of package plugin; this
// package must not import one.
package plan
