package state

import (
	"testing"

	"seikan/db"
)

func TestApprovalLastsWhileTheTextStays(t *testing.T) {
	j := newJobs(t)
	ctx := t.Context()
	s := submit("1")
	s.Approval = "first"
	must[Job](t)(j.CreateJob(ctx, s, "create"))
	for _, c := range []struct{ op, text, approval, want string }{
		{"resume", s.Text, "", "first"},
		{"save", "saved", "second", "second"},
		{"restore", "edited", "", ""},
	} {
		must[db.Result](t)(j.store.Write(ctx, db.S("UPDATE job SET status = 'FAILED'")))
		s.Text, s.Approval = c.text, c.approval
		if job := must[Job](t)(j.Restart(ctx, s, c.op)); job.Approval != c.want {
			t.Errorf("%s: the approval is %q, want %q", c.op, job.Approval, c.want)
		}
	}
}
