//go:build connectors

package streamload_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	stub "seikan/appliance/testbed/streamloadstub"
	"seikan/engine/foundation/failpoint"
)

const dropData = ", data_save_mode = DROP_DATA"

func (c cluster) hasNoStaging() {
	var n int
	c.Must(c.db.QueryRow("SELECT count(*) FROM information_schema.tables WHERE table_name LIKE '%seikan%'").Scan(&n))
	if n > 0 {
		c.Must(fmt.Errorf("%d staging tables are left", n))
	}
}

func TestAFailedReplaceKeepsTheOldData(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		old, next := contract.Numbered(1, 1), contract.Numbered(3, 3)
		c.Must(cmp.Or(c.refusing("t"), c.exec("INSERT INTO db.t VALUES (1, '1')")))
		c.Fails("no partition for this tuple", c.Writes(contract.Numbered(2, 3), c.block("table = t"+dropData)))
		c.has("t", old)
		c.hasNoStaging()

		job := c.Job("", c.Input(contract.SimpleSchema, next), c.block("table = t"+dropData+twoPhase))
		restore := []string{"run", job, "--restore", "last"}
		c.Must(cmp.Or(c.KilledAt("commit.before", 0, "run", job), c.KilledAt(failpoint.SwitchPoints[0], 0, restore...)))
		c.has("t", old)
		edited := c.Job("", c.Input(contract.SimpleSchema, next), c.block("table = t"+twoPhase))
		c.Fails("restore it with the save modes", c.Run("run", edited, "--restore", "last"))
		c.has("t", old)
		c.Must(c.KilledAt(failpoint.SwitchPoints[1], 0, restore...))
		if err := c.Run(restore...); c.product == "Doris" { // a table that another run has removed looks the same
			c.Fails("cannot tell whether the staging table", err)
		} else {
			c.Must(err)
		}
		c.has("t", next)
		c.hasNoStaging()

		c.Deny("ALTER TABLE")
		c.Must(c.Writes(old, c.block("table = t"+dropData)))
		c.Says("before it loads the new, because the server refuses a staging table")
		c.has("t", old)
		c.hasNoStaging()
	})
}

func TestWhatBelongsToATablePreventsItsSwitch(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		c.Must(cmp.Or(c.create("t", "name STRING", ""), c.exec("INSERT INTO db.t VALUES (1, '1')")))
		sink := c.sink(t, "table = t"+dropData)
		if obstacle := sink.DeletesFirst(t.Context()); obstacle.Exists() {
			t.Errorf("a plain table has the obstacle %+v", obstacle)
		}
		attachments := []stub.Attachment{stub.Rollup, stub.RoutineLoad, stub.MaterializedView, stub.UserGrant, stub.RoleGrant}
		if c.product == "Doris" {
			attachments = append(attachments[:3], stub.Constraint, stub.RowPolicy)
		}
		for _, a := range attachments {
			c.Attach("db.t", a)
			if reason := sink.DeletesFirst(t.Context()).Reason; !strings.HasSuffix(reason, "not have its "+string(a)) {
				t.Errorf("a table with %s has the obstacle %q", a, reason)
			}
		}
		c.Deny("SHOW ROUTINE LOAD")
		if reason := sink.DeletesFirst(t.Context()).Reason; !strings.Contains(reason, "does not list its routine loads") {
			t.Errorf("a failed check is the obstacle %q", reason)
		}
	})
}
