package state

import (
	"errors"
	"strings"
	"testing"

	"seikan/db"
	"seikan/engine/foundation/advice"
)

func TestEveryCopyOfAnErrorIsRedacted(t *testing.T) {
	cause := "PRIVATE " + strings.Repeat("x", 300) + "\nPRIVATE"
	err := advice.AboutRows(advice.Errorf("table %s: %w", advice.Table("t"), errors.New(cause)))
	text := err.Error()
	var r Redactor
	r.AddFailure(text, Failure{RootCause: cause, Code: "SQLSTATE 22001", Parts: advice.Pack(err)})
	r.AddFailure(`no user "ada"`, Failure{})
	const public = "table t: a row cannot be processed; the details are withheld (SQLSTATE 22001)"
	for copied, want := range map[string]string{
		"pipeline 1: " + text + "; resume it": "pipeline 1: " + public + "; resume it",
		"retrying: " + firstLine(text):        "retrying: " + public,
		text[:250] + "…":                      public,
		cause:                                 public,
		`pipeline 1: no user "ada"`:           `pipeline 1: no user "ada"`,
	} {
		if got, known := r.Text(copied); got != want || !known {
			t.Errorf("%q: %q, %v", copied, got, known)
		}
	}
	if got, known := r.Text("an earlier release"); got != "an earlier release" || known {
		t.Errorf("%q, %v", got, known)
	}
}

func TestAReasonStaysRedactedAfterItsEventHasExpired(t *testing.T) {
	t.Parallel()
	j := withTables(t, Table{Name: "a", State: TableFailed, Reason: "another"})
	ctx := t.Context()
	reason := advice.New("key %s", advice.Value("PRIVATE"))
	failed := Table{Name: "a", State: TableFailed, Reason: reason.Error(), ReasonParts: advice.Pack(reason)}
	ok(t, j.SaveTables(ctx, "1", 1, 1, []Table{failed}, 0))
	for _, want := range []string{"key [withheld]", "[withheld]"} {
		if got, _ := must[*Redactor](t)(j.Redactor(ctx, "1")).Text(failed.Reason); got != want {
			t.Errorf("%q, want %q", got, want)
		}
		ok(t, j.AddEvent(ctx, "1", WarningKind, "later", ""))
		ok(t, j.do(ctx, "expire events", func() ([]db.Statement, error) {
			return []db.Statement{db.S("DELETE FROM event WHERE message <> 'later'")}, nil
		}))
	}
}
