package plugin

import "context"

// ReplicationSlot is what a server keeps for a source, so that its job can be restored. The server retains its log as
// long as the slot exists.
type ReplicationSlot struct {
	Name   string
	Server string // the addresses of the server, without a login
	// Borrowed indicates that the source reads the slot as it finds it, whoever has created it.
	Borrowed bool
	// DropStatement drops the slot by hand.
	DropStatement string
	// Inspect returns the state of the slot on the server.
	Inspect func(ctx context.Context) (SlotState, error)
	// Drop drops the slot and what the job has created with it. It fails if the slot is in use.
	Drop func(ctx context.Context) error
}

// SlotState is what a server knows of a ReplicationSlot.
type SlotState struct {
	Exists bool
	Active bool   // a session is reading it
	Owner  string // the ID of the job that has created it; "" if none is recorded
	// RetainedBytes is the size of the log that the server keeps for the slot.
	RetainedBytes int64
	// Publication is the name of the publication that the source reads, or "" if that does not exist. DropsPublication indicates
	// that it exists only for this slot, so that Drop drops it.
	Publication      string
	DropsPublication bool
}

// GeneratedSlotPrefix begins the names that Seikan gives to the replication slots of the jobs that it generates.
const GeneratedSlotPrefix = "seikan_copy_"
