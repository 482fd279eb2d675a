package feed

import (
	"context"
	"slices"
)

// Role is what a feed does to a table. The values are stored.
type Role string

// The roles.
const (
	Cursor Role = "cursor" // batch runs deliver what is new
	Mirror Role = "mirror" // a stream keeps the table equal to its source, and tolerates no other writer
	Shared Role = "shared" // a stream writes the table, perhaps together with others
)

// Record is what a target keeps about one feed of one of its tables. It is a stored format. Every user of the target may be able
// to read it, so it has only names and digests: no position, row value, address or path.
type Record struct {
	Feed  string `json:"feed"` // its ID; of a stream, that of its job
	Table string `json:"-"`    // the key of the table in its database
	JobID string `json:"-"`    // of the run that has written the record

	Role   Role     `json:"role"`
	Owner  string   `json:"owner"` // a digest of the job's name or file
	Origin Origin   `json:"origin"`
	Masked []string `json:"masked,omitempty"` // the columns of the source that have a mask

	// Serial counts the runs that have delivered rows of a Cursor.
	Serial int64 `json:"serial,omitempty"`
	// Definition is a digest of what a Cursor reads and computes, without its addresses.
	Definition string `json:"definition,omitempty"`
	// ReloadedBy has the runs of other jobs that have begun to replace the rows of a Cursor with those of the same source.
	ReloadedBy []string `json:"reloaded_by,omitempty"`
	// Cleared indicates that the rows count as replaced even if none of those runs has reached its end.
	Cleared bool `json:"cleared,omitempty"`

	// RunID and Ledger name the ledger rows of a stream. Ledger is "" if it has none.
	RunID  string `json:"run,omitempty"`
	Ledger string `json:"ledger,omitempty"`
	// Selection is a digest of how a copy has chosen its tables, or "" for any other job.
	Selection string `json:"selection,omitempty"`

	// Server is the Origin.Instance of the target, and Locations are the change.Route.TargetLocation at which that has answered.
	Locations []string `json:"locations,omitempty"`
	Server    string   `json:"server,omitempty"`
}

// Origin is the evidence of where rows come from. It is never a key, because no server can tell itself from all of its clones.
// Its fields are digests, apart from Slot, and are "" if they are not known.
type Origin struct {
	Location string `json:"location,omitempty"` // the address and the name of the table
	Table    string `json:"table,omitempty"`    // only the name of the table
	Address  string `json:"address,omitempty"`  // of the database or bucket
	Database string `json:"database,omitempty"` // only the name of the database or bucket
	Instance string `json:"instance,omitempty"` // the database in one process of its server
	Account  string `json:"account,omitempty"`  // the login of a cursor, which may decide its schema and its rows
	File     string `json:"file,omitempty"`     // the file of the database on its machine, under any name
	Slot     string `json:"slot,omitempty"`     // the replication slot that the feed reads
}

// Likeness says whether two sources are one.
type Likeness uint8

// The likenesses, from the least to the most alike.
const (
	None   Likeness = iota // there is nothing to compare
	Other                  // another database or table
	Unsure                 // a clone, or the same database after a restart or a failover
	Same
)

// Move says whether a source has files that were delivered from another folder.
type Move uint8

// The moves.
const (
	NotMoved    Move = iota
	Recopied         // the folder is gone, and a file has the name and the bytes of one of its files, with another time
	FilesMoved       // a file has left that folder, and a job cannot continue it
	FolderMoved      // the folder is gone, and a file has the name, the size and the time of one of its files
)

// Witness is what a database or a bucket says about itself now.
type Witness struct {
	// Place is the address as the keys of delivered items have it. It is "" if they have none.
	Place    string
	Database string // its name, which a clone or a replica shares
	// Instance is equal only for the same database in the same process of a server. It is "" if the server does not tell.
	Instance string
	Account  string // see Origin
	File     string // see Origin
	// Folders has the absolute paths of the tables of a local source, by table.
	Folders map[string]string
	// FindMove compares a table with the versions of the files that another job has delivered, by their paths. It may be nil.
	FindMove func(ctx context.Context, table string, delivered map[string]string) (Move, error)

	Slot  string   // the replication slot that the source reads, or ""
	Slots []string // those that the database has
}

// Compare returns how a source compares with that of an earlier run. slots are its Witness.Slots.
func Compare(earlier, now Origin, slots []string) Likeness {
	hasSameLocation := now.Location != "" && now.Location == earlier.Location
	switch {
	case now.File != "" && now.File == earlier.File && now.Table == earlier.Table:
		return Same
	case !hasSameLocation && (now.Table != earlier.Table || now.Database != earlier.Database):
		return Other
	case now.Account != earlier.Account:
		return Unsure
	case hasSameLocation, sameServer(earlier, now, slots):
		return Same
	}
	return Unsure
}

// ComesFrom reports whether the rows of an earlier run came from any table of a database.
func ComesFrom(earlier, database Origin, slots []string) bool {
	hasSameAddress := database.Address != "" && database.Address == earlier.Address
	return hasSameAddress || sameServer(earlier, database, slots)
}

func sameServer(earlier, now Origin, slots []string) bool {
	isSameProcess := now.Instance != "" && now.Instance == earlier.Instance
	logContinues := earlier.Slot != "" && slices.Contains(slots, earlier.Slot)
	return isSameProcess || logContinues
}

// LostRows is why a stream copies a table again whose record is Older. The copy deletes nothing, so a mirror's target may keep rows
// that the source lacks, which nobody has chosen to keep.
const LostRows = "the target was restored or reinstalled, and lacks changes that the job has written"
