package source

import (
	"errors"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

func TestAMissingTableKeepsItsCauseAsAProblemOfTheJobFile(t *testing.T) {
	var problems conf.Diagnostics
	problems.AddErr(conf.Pos{}, connection.Blame(new(option.Values), "table_path", tableNotFound("t", errors.New("no table"))))
	if !IsMissingTable(problems.Err()) {
		t.Error("a CDC source would not recognize the problem")
	}
	if got := cause.Of(problems.Err()); got != (cause.Facts{Code: cause.TableMissing, Table: "t"}) {
		t.Errorf("the cause is %q", got)
	}
}
