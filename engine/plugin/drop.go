package plugin

import "context"

// Dropper is a Sink that can delete its target, or a column of it, after a change of the job has left that behind. It is made
// without a source and outside any run.
type Dropper interface {
	DataWriter
	// FindDrop returns the deletion of the column that has this name in the sink's input, or with "" that of the target. It changes
	// nothing, and returns the zero Drop if there is nothing to delete. The error is permanent if the sink cannot delete it.
	FindDrop(ctx context.Context, column string) (Drop, error)
}

// Drop is a deletion in a target.
type Drop struct {
	Statement string // does the same by hand
	Do        func(ctx context.Context) error
}
