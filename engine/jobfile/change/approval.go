package change

// Approval is what a user has agreed to by saving a version. A run without one, such as a restore with -r, copies and deletes
// nothing because of a change, and marks the changed tables out of sync.
type Approval struct {
	// Delete has the deletions that were requested for this change.
	Delete []Deletion `json:"delete,omitempty"`
	// Before is the encoded Version that the job had before. It applies to tables without state, to a run that starts over, and to
	// state that was stored without a Version, as that of release 0.2.0 was.
	Before []byte `json:"before,omitempty"`
}

// DeletionKind says what a Deletion removes from a target.
type DeletionKind string

// The kinds of deletions.
const (
	DeleteRows DeletionKind = "rows"   // the rows that the new version does not write
	DropColumn DeletionKind = "column" // a column that the new version does not write
	DropTarget DeletionKind = "table"  // a target that the new version does not write
)

// Deletion is data in a target that a change leaves behind. It is deleted only on request, after the table was copied again.
type Deletion struct {
	Kind     DeletionKind `json:"kind"`
	Pipeline int          `json:"pipeline"`
	Table    string       `json:"table"`  // of the source
	Target   string       `json:"target"` // Route.TargetName
	Column   string       `json:"column,omitempty"`
}

// ID returns the name by which a user requests the deletion, such as column:crm.contacts.tax_number.
func (d Deletion) ID() string {
	id := string(d.Kind) + ":" + d.Target
	if d.Column != "" {
		id += "." + d.Column
	}
	return id
}

// IsRows reports whether the deletion is of the kind DeleteRows.
func (d Deletion) IsRows() bool { return d.Kind == DeleteRows }
