// Package notekey declares every key of the table save_mode, with the type of its value and its first release. The table has what the
// tasks of a job must remember outside checkpoints; its column sink holds the key, and table_name the value.
//
// Only this file can make a key. Keys and values are a stored format: never change or reuse one. In the arguments, action is
// plugin.Task.Action, and table is a table of the sink's input.
package notekey

import "fmt"

// Key names one text of a job. A missing text reads as "".
type Key struct{ stored string }

// String returns the key as it is stored.
func (k Key) String() string { return k.stored }

// Set names a set of texts, each of which is a row.
type Set struct{ stored string }

// String returns the key as it is stored.
func (s Set) String() string { return s.stored }

func key(format string, args ...any) Key { return Key{"note:" + fmt.Sprintf(format, args...)} }
func set(format string, args ...any) Set { return Set{fmt.Sprintf(format, args...)} }

// Since 0.1.0.

// Prepared has the tables whose save modes a sink has applied.
func Prepared(sink int, plugin string) Set { return set("%d-%s", sink, plugin) }

// Since 0.3.0.

// PreparedAgain has the tables whose save modes a revision of the job has applied. prepared is a result of Prepared.
func PreparedAgain(prepared Set, revision string) Set { return set("%s%s", prepared, revision) }

// Examined has the added tables that a revision need not prepare again.
func Examined(prepared Set, revision string) Set { return set("%s%s-examined", prepared, revision) }

// Dropped has the IDs of the change.Deletions that are carried out.
func Dropped(pipeline int) Set { return set("dropped:%d", pipeline) }

// DeletedFirst is a sentence: why the job deletes old data before it loads the new.
func DeletedFirst() Key { return key("deleted first") }

// ReplacedEarly is a sentence: a result of plan.SinkNode.ReplacesEarly.
func ReplacedEarly() Key { return key("replaced early") }

// Staged is the name of any staging table of the job.
func Staged() Key { return key("staged") }

// Staging is three lines: the name, the ID and the target of the staging table that gets the rows of a table.
func Staging(action, table string) Key { return key("%s %s", action, table) }

// StagingPhase is "loading", "switching", "switched" or "discarded".
func StagingPhase(name, id string) Key { return key("%s\n%s", name, id) }

// TargetStarts is reporting.TargetStarts as JSON.
func TargetStarts() Key { return key("targets at the start") }

// Tallies is a JSON object with the rows that a pipeline has written, by the ID of the target.
func Tallies(pipeline int, run string) Key {
	return key("rows written by pipeline %d of run %s", pipeline, run)
}

// CountingPipeline is the number of the pipeline that counts the targets which several share.
func CountingPipeline(pipelines []int, run string) Key {
	return key("pipeline that counts for %v of run %s", pipelines, run)
}

// FileForms is a JSON object of booleans: the columns that a file sink writes in their native form.
func FileForms(digest string) Key { return key("file forms %s", digest) }

// PartitionSpelling is "short" or "hive": how a file sink escapes the names of directories.
func PartitionSpelling(digest string) Key { return key("partition spelling %s", digest) }

// MongoDBForms is a JSON object with the document.Forms that each field had before the save modes.
func MongoDBForms(action, table, collection string) Key {
	return key("mongodb forms %s %s %s", action, table, collection)
}

// Since 0.4.0.

// Swap is the name of the staging table of a mirror's newest swap. All sinks but Jdbc add its ID as a second line.
func Swap(action, table string) Key { return key("swap %s %s", action, table) }

// LogBegan is the ID of the last reader that has begun to read a change log. Only releases before 0.6.0 need it.
func LogBegan(pipeline int) Key { return key("log began %d", pipeline) }

// LogStopped is the ID of the last reader of a change log that has stopped at a checkpoint. See LogBegan.
func LogStopped(pipeline int) Key { return key("log stopped %d", pipeline) }

// LeftRows is a JSON object that describes the rows which an unfinished load has left, see hazard.leftRows.
func LeftRows() Key { return key("left rows") }

// SuspendedRun is the number of the last run that was suspended. Since 0.6.0, it is only read.
func SuspendedRun() Key { return key("suspended run") }

// Since 0.5.0.

// ClosedRows has the references of earlier rejected rows that the job has replaced or written.
func ClosedRows() Set { return set("note:closed-rows") }

// StartsOver is "true" from the user's request to start over until the save modes have run.
func StartsOver() Key { return key("starts over") }

// RecordedCutover is "true" if all targets have a record of the job's cutover.
func RecordedCutover() Key { return key("recorded cutover") }

// Handover is a handover.Record as JSON.
func Handover() Key { return key("handover") }

// SeaTunnelZone is the time zone of SeaTunnel's forms in the first planned run. An empty row says that the run had other forms.
func SeaTunnelZone() Key { return key("seatunnel zone") }

// Writing is the ID of the run, from a pipeline's first row until its readers stop at a checkpoint. Then it is "stopped at N",
// or "stopped" if the targets may be ahead of that checkpoint. While there are nodes of release 0.5.0, it is empty instead.
func Writing(pipeline int) Key { return key("writing pipeline %d", pipeline) }

// Stopped is the plugin.Task.AttemptID that has last stopped at a checkpoint. Only release 0.5.0 needs it.
func Stopped(pipeline int) Key { return key("stopped pipeline %d", pipeline) }

// Revised is the version that counts as delivered, if a claimed item was read in another one. item is its key without the scope.
func Revised(item string) Key { return key("revised %s", item) }

// FormerSpelling is a JSON object of booleans: the topics whose records keep the spelling of release 0.4.0.
func FormerSpelling(pipeline int) Key { return key("former spelling %d", pipeline) }

// IgnoredFileOptions is "all" if a file sink ignores the options that lack their switch.
func IgnoredFileOptions(digest string) Key { return key("ignored file options %s", digest) }

// Unstaged is a JSON object of booleans: the linked tables of a Jdbc sink, with true for those that are yet to be emptied.
func Unstaged(pipeline int, action string) Key { return key("unstaged %d %s", pipeline, action) }

// KeyPlacement is the number of a Kafka topic's partitions at the first write, then the names and types of the key, separated by spaces.
func KeyPlacement(topic, table string) Key { return key("key placement %s %s", topic, table) }

// FirstTopicIDs is a JSON object with the ID that each topic of a Kafka source had when the job found it, by table and topic.
func FirstTopicIDs(pipeline int) Key { return key("first topic ids %d", pipeline) }

// ReplicationSlot is "created" or "dropped": what any run of the job has last done to a slot of PostgreSQL.
func ReplicationSlot(slot, database, server string) Key {
	return key("replication slot %s of %s on %s", slot, database, server)
}

// HostedWriting is the ID of the run, once a writer of a hosted sink has begun to open.
func HostedWriting(action string) Key { return key("hosted writing %s", action) }

// HostedSink is a serialized Java object: compressed, sealed and in Base64.
func HostedSink(action, table string) Key { return key("hosted sink %s %s", action, table) }

// HostedCommit is the number of the newest checkpoint that a hosted sink has committed.
func HostedCommit(job string, pipeline int, action, table string) Key {
	return key("hosted commit %s %d %s %s", job, pipeline, action, table)
}

// Since 0.6.0.

// SuspendedRuns has the numbers of the runs that were suspended.
func SuspendedRuns() Set { return set("note:suspended-runs") }

// JobFile is the path of the file from which a job with a name was submitted. Other jobs have it in an event, see state.FileKind.
func JobFile() Key { return key("job file") }

// UnknownRestore is "true" if a job began with the request to restore it, and the state did not know it.
func UnknownRestore() Key { return key("unknown restore") }

// Abandoned is "true" if a batch run cannot be resumed, because the position from which it began is gone.
func Abandoned() Key { return key("abandoned") }

// Selection is the feed.Record.Selection of a copy that follows changes.
func Selection() Key { return key("selection") }

// FormerTarget is "true" if a Jdbc sink keeps the table former of a release before 0.6.0, although its options name another one.
func FormerTarget(former, named string) Key { return key("former target %s for %s", former, named) }

// RecordedStream is "true" if the target of a sink has had a feed.Record of the job.
func RecordedStream(pipeline int, action string) Key {
	return key("recorded stream %d %s", pipeline, action)
}

// LostTarget is the number of the newest checkpoint at the time when the target of a sink was found without that record.
func LostTarget(pipeline int, action string) Key { return key("lost target %d %s", pipeline, action) }

// GuardedPass is "empty" if the newest pass of a table of the source is known to have begun with empty targets. Otherwise, it is
// "rejected" once a row has been rejected since that pass began.
func GuardedPass(pipeline int, table string) Key { return key("guarded pass %d %s", pipeline, table) }

// PointWriter identifies the attempt and the process in which a subtask of an InfluxDB sink has begun to write.
func PointWriter(pipeline int, action string, subtask int) Key {
	return key("point writer %d %s %d", pipeline, action, subtask)
}

// ExcludedColumns is a JSON array with the names and kinds of the columns of each captured table from which the job excludes some.
func ExcludedColumns(pipeline int) Key { return key("excluded columns %d", pipeline) }

// NewestSection is a JSON object with the number of the section of the log that a job reads from a borrowed slot, and where to continue it.
func NewestSection(pipeline int) Key { return key("newest section %d", pipeline) }

// SkippedTable is "true" if the source does not read a table, because its only sink would get the rows twice.
func SkippedTable(pipeline int, table string) Key { return key("skipped table %d %s", pipeline, table) }

// AdvancedRecords is "true" once a pipeline with cursors has raised its serials before a checkpoint that counts on written rows.
func AdvancedRecords(pipeline int) Key { return key("advanced records %d", pipeline) }

// PeriodSplits has the splits with which a run of a period continues after a cancel, as JSON that may be sealed, in Base64.
func PeriodSplits(pipeline int) Key { return key("period splits %d", pipeline) }

// SuspectedTables is a JSON array with the tables of a mirror that a subtask has yet to compare.
func SuspectedTables(pipeline, subtask int) Key {
	return key("suspected tables %d %d", pipeline, subtask)
}

// Masks is a JSON array with the masked columns that the targets of a run still have, see hazard.mask.
func Masks() Key { return key("masks") }

// Inputs is a JSON object that identifies the files which a pipeline reads, see hazard.inputs.
func Inputs(pipeline int) Key { return key("inputs %d", pipeline) }

// Routes is a JSON array with digests of the source and the target of each table that keeps repeated rows, see hazard.route.
func Routes(pipeline int) Key { return key("routes %d", pipeline) }

// Appended is a JSON object that describes the rows which a table of a sink gets, see hazard.appended. Both are counted from 0.
func Appended(pipeline, sink, table int) Key { return key("appended %d %d %d", pipeline, sink, table) }
