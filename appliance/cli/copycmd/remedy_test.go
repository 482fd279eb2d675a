package copycmd

import (
	"io"
	"strings"
	"testing"

	"seikan/engine/runtime/master"
)

func TestACopyDoesNotClaimTheRowsOfAFailedCommit(t *testing.T) {
	for unconfirmed, want := range map[bool]string{false: "has left 5 rows", true: "between 0 and 5 rows"} {
		c := tableCopy{cause: &master.PartialError{Err: io.EOF, Appended: 5, Unconfirmed: unconfirmed}}
		for _, remedy := range []string{c.remedy(true, 5), c.remedy(false, 0)} {
			if !strings.Contains(remedy, want) {
				t.Error(remedy)
			}
		}
	}
}
