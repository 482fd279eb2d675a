package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// TableTrigger is a trigger or a rule of a table.
type TableTrigger struct {
	Kind  ObjectKind
	Name  string
	Table int  // its position among the tables that were asked for
	Fires bool // for the writes of this session

	// Suspend and Resume enclose the writes of a transaction, so that other sessions never find the trigger changed. They
	// are "" if the user cannot suspend the trigger in this way.
	Suspend, Resume string
	// Lock keeps other sessions from changing the trigger until the transaction ends. It may be "".
	Lock string
	// Settle ends the writes of the transaction before Resume. It may be "".
	Settle string
}

// About returns the kind and the name, such as "trigger audit".
func (t TableTrigger) About() string { return string(t.Kind) + " " + t.Name }

// TriggerText is what a trigger does.
type TriggerText struct {
	Table int // its position among the tables that were asked for
	Name  string
	SQL   string // for sqltext.ReadTrigger
}

// TriggerHider is a Native dialect that shows triggers only to users with a privilege.
type TriggerHider interface {
	// TriggerGrant returns the privilege without which the triggers of a table are not listed, or "" if the user has it.
	TriggerGrant(ctx context.Context, conn *sql.Conn, table record.TablePath) (string, error)
}
