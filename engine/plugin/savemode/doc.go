// Package savemode decides what schema_save_mode and data_save_mode do to a target.
//
// Start reading at [Decide], a pure function from the [Modes] of a job and the [Facts] about a target to a [Plan]. A
// connector supplies the facts and carries out the plan's steps. Most leave that to a [Preparer]. Previews and checks
// ask the methods of Modes, which use the same tables as Decide.
//
// A sink with a [StagingTarget] keeps the old data until a batch job has loaded the new (staging.go), unless there is
// an obstacle (obstacle.go). A mirror repairs a table in the same way (swap.go).
//
// A plan never deletes anything unless [Modes.Deletes] reports it, because the planner relies on that method to refuse
// a job that would delete what it reads.
//
// # Adding a save mode
//
// A mode that uses existing steps touches:
//
//   - decide.go: its name, and its row in schemaSteps or dataSteps. decide_test.go then asks for the expected plans.
//   - options.go: the choices. If only some sinks offer the mode, they pass it to [DataOption] instead. The Jdbc sink
//     lists its data modes in engine/connector/jdbc/sink/spec.go.
//   - zh.txt, if a description changes, and the reference, which make generate writes.
//
// A new step must also be carried out: in preparer.go, and wherever a sink that offers the mode has its own preparer
// (Jdbc, the file and warehouse frameworks, Hive and Iceberg). If the step deletes, [Modes.Deletes] must report it.
package savemode
