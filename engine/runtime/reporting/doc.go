// Package reporting keeps the counts and the differences of a pipeline, and makes its report. Start reading at [Account].
//
// # The way of a difference
//
// A plugin gives it to plugin.Task.Report. The answer to the next barrier carries it to the coordinator, whose Account
// (account.go) is saved in each manifest. report.go joins the account with the counters and with the differences of the
// plan and the save modes, and store.go stores the report. With env.strict, strict.go fails the attempt before the commit.
// At the end of a batch run, reconcile.go compares each target with the rows that were written to it.
//
// cleanstop.go knows whether the earlier attempts have left rows beyond the restored checkpoint, and repeats.go reports them.
//
// Only [Observed.Observe] runs for each batch. The package reads targets, and never changes them.
package reporting
