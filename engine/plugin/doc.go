// Package plugin defines the interfaces between the engine and its connectors, transforms and formats, and holds the
// registry of those that are compiled in. Its subpackages are the kit from which connectors are built.
//
// Start with the kind of plugin that you need:
//
//   - source.go: a Source has an Enumerator, which finds splits, and Readers, which turn splits into batches.
//   - transform.go: a Transform maps batches to batches.
//   - sink.go: a Sink is the target of one table, and has its Committer. Sinks that share a writer form a JoinedSink
//     (joined.go), which opens the Writer (writer.go).
//   - format.go and message.go: the formats of files and of messages.
//
// A plugin is created with a Job and runs with a Task, both in task.go. capabilities.go lists the optional interfaces.
//
// This package must never import a connector, a format, the planner or the runtime, because they all import it. The
// JSON forms of State and Split are stored in checkpoints and sent between nodes, so they must stay compatible.
package plugin
