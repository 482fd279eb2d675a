// Package failpoint names the places where a test may kill the process: before and after every durable step.
// A test may also hold a job at a row, with a Gate. Without the build tag failpoints, both cost nothing.
// Start with Point in on.go. A release must never be built with that tag.
package failpoint

// Released is the row of a Gate that lets all rows pass at once.
const Released = -1

// Points are the failpoints of a job in local mode, in the order in which a checkpoint passes them.
var Points = []string{
	"checkpoint.begin.before", "checkpoint.begin.after", "barrier.sent", "writer.prepared", "ack.received",
	"manifest.put.before", "manifest.put.after", "row.complete.before", "row.complete.after",
	"commit.before", "commit.after", "acknowledge.before", "acknowledge.after", "commit.acknowledged",
	"abort.before", "abort.after",
	"checkpoints.drop.before", "checkpoints.drop.between", "checkpoints.drop.after", "recover.before", "recover.after",
	"savemode.before", "savemode.after", "job.finish.before", "checkpoints.giveup.before", "checkpoints.giveup.after",
}

// MasterPoints are the failpoints of a cluster's master, in the order in which a job passes them.
var MasterPoints = []string{
	"job.submit.before", "job.submit.after", // on the node that received the request
	"job.desired.before", "job.desired.after", // the same
	"epoch.before", "epoch.after",
	"job.move.before", "job.move.after", "pipeline.place.before", "pipeline.place.after",
	"pipeline.save.before", "pipeline.save.after", "job.finish.before", "job.finish.after",
	"checkpoints.giveup.before", "checkpoints.giveup.after", "checkpoints.drop.before", "checkpoints.drop.between", "checkpoints.drop.after",
}

// HistoryPoints are the failpoints of a master that archives and deletes history, in order.
var HistoryPoints = []string{
	"history.archive.before", "history.archive.after", "history.drop.after", "history.forget.before", "history.forget.after",
}

// DeliveredPoints are those of a job that reads only new files, in order.
var DeliveredPoints = []string{"row.complete.after", "commit.before", "commit.after", "delivered.before", "delivered.after", "job.finish.before"}

// SwitchPoints surround the step in which a staging table takes the place of its target.
var SwitchPoints = []string{"switch.before", "switch.after"}

// SwapPoints follow the creation of a mirror's staging table, and each batch that is read for it.
var SwapPoints = []string{"swap.staged", "swap.read"}

// RestorePoints are the failpoints of a node that forms a cluster from a backup, in order.
var RestorePoints = []string{"restored.before", "restored.after", "adopt.before", "adopt.after"}

// JoinPoints are the failpoints of a node that joins a cluster, in order. The leader passes those of SeatPoints
// in the meantime.
var (
	JoinPoints = []string{"id.before", "id.after", "join.before", "join.cleared", "join.after", "identity.before", "identity.after"}
	SeatPoints = []string{"seat.before", "seat.after"}
)

// SavedPoints are the failpoints of a master that starts a saved job and reports its failure, in order.
var SavedPoints = []string{"saved.start.before", "saved.start.after", "alert.record.before", "alert.send.before"}

// KeyPoints are the failpoints of a master that rotates the cluster key, in order.
var KeyPoints = []string{"key.activate.before", "key.activate.after", "key.reseal.between", "key.backup.after", "key.delete.between"}

// HivePoints has the failpoint between the two steps of a commit: moving the files, and adding their partitions.
var HivePoints = []string{"hive.moved"}

// ClickHousePoints are the failpoints of an insert through the ledger, in order.
var ClickHousePoints = []string{"clickhouse.intent", "clickhouse.inserted"}

// IcebergPoints are the failpoints of a commit to an Iceberg table, in order. Only a Hive catalog has the second.
var IcebergPoints = []string{"iceberg.commit", "iceberg.locked", "iceberg.committed"}
