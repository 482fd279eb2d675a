package contract

import (
	"cmp"
	"fmt"

	"seikan/appliance/testbed/seeds"
)

// neighborSuffix makes the name of another job's table from that of a trial, which is thus its prefix.
const neighborSuffix = "_old"

// besideNeighbor runs a check that deletes, and requires that the table of another job keeps its rows (P15). These have keys
// that the checks delete. The neighbor costs a run, so the gate has it only in Thorough cases.
func (r *trial) besideNeighbor(check func() error) error {
	if !r.Thorough && !seeds.ReleaseCheck() {
		return check()
	}
	neighbor := *r
	neighbor.table += neighborSuffix
	rows := Numbered(0, 5)
	if err := r.Run("run", neighbor.promisingJob("", SimpleSchema, rows, ""), "--name", "neighbor"); err != nil {
		return err
	}
	err := check()
	if lost := neighbor.holds(rows, false); lost != nil {
		return cmp.Or(err, fmt.Errorf("the table %s of another job has changed: %w", neighbor.table, lost))
	}
	return err
}
