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
// # What a plugin is given
//
// A plugin is created with a Job (job.go), which has the facts of the plan and the Services of the node (services.go). It runs with a
// Task (task.go). A source learns what becomes of its tables from Task.Targets (targets.go).
//
// # What a plugin can do
//
// A fact that is the same for all instances is a field of the factory. Every other ability is an optional interface, such as
// CountedSink. abilities.go lists them in one struct for each kind of plugin, such as ResolvedSink. The plan resolves sources and
// sinks when it creates them; the runtime resolves enumerators, readers, transforms, writers and committers when it opens them. All
// other code reads the fields:
//
//	if table.CountedSink != nil {
//		rows, err = table.CountedSink.CountTarget(ctx, task, 0)
//	}
//
// A missing method or a wrong signature disables an ability without an error, and so does a wrapper that embeds only the required
// interface. A plugin therefore declares each of its abilities to the compiler:
//
//	var _ plugin.CountedSink = (*sink)(nil)
//
// # Constraints
//
// This package must never import a connector, a format, the planner or the runtime, because they all import it. The
// JSON forms of State and Split are stored in checkpoints and sent between nodes, so they must stay compatible.
package plugin
