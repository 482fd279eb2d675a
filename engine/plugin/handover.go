package plugin

import (
	"context"
	"encoding/json"
	"errors"
)

// Savepoint is the position of a source in a savepoint of SeaTunnel.
type Savepoint struct {
	// Offset is the position in a database's log, with Debezium's keys.
	Offset map[string]string
	// Tables has the columns of the captured tables, or nil where they are not recorded. A key is the table's schema, or
	// else its database, a dot and its name.
	Tables map[string][]SavedColumn
	// Topics has the offset of the next message, by topic and partition.
	Topics map[string]map[int32]int64
}

// SavedColumn is a column in a Savepoint.
type SavedColumn struct {
	Name string
	Kind string // the name of a record.Kind, or "" for bytes and nested types
}

// Successor is a Source that can continue where SeaTunnel has stopped.
type Successor interface {
	// TakeOver checks a savepoint against the server, and changes nothing. Its result is stored, and becomes Job.HandedPosition.
	TakeOver(ctx context.Context, from Savepoint) (json.RawMessage, error)
}

// The reasons why a Successor cannot continue. The engine adds the remedies.
var (
	ErrOtherSource  = errors.New("the savepoint belongs to another source")
	ErrOtherSchema  = errors.New("the schema has changed since the savepoint")
	ErrPositionGone = errors.New("the server does not have the savepoint's position")
)

// FileFinder is a Sink that can tell whether SeaTunnel has published a file.
type FileFinder interface {
	// HasFile reports whether the sink's file system has a file.
	HasFile(ctx context.Context, path string) (bool, error)
}

// HandedPosition returns, for a source, the result of Successor.TakeOver, or nil. An enumerator without saved state begins there.
func (j Job) HandedPosition() json.RawMessage {
	if j.Pipeline < 1 || j.Pipeline > len(j.HandedOver) {
		return nil
	}
	return j.HandedOver[j.Pipeline-1]
}
