package verify

import (
	"context"
	"log/slog"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/cutover"
)

// Running compares the rows of a job from within its run, for task.Environment.Verify.
func Running(ctx context.Context, p *plan.Plan, common plugin.Job, build Build, scope cutover.Scope) ([]cutover.VerifiedTarget, error) {
	common.Log = slog.New(slog.DiscardHandler)
	o := Options{Limit: 1, Repair: true, Build: build, Partial: !p.Env.Mirror, SkipUnreadable: true,
		Table: scope.Table, RowsPerSecond: scope.RowsPerSecond, CatchUp: scope.CatchUp}
	if scope.CatchUp != nil {
		o.Wait = DefaultWait(p)
	}
	c, err := Job(ctx, p, common, o)
	if err != nil {
		return nil, err
	}
	var out []cutover.VerifiedTarget
	for _, err := range c.Skipped() {
		out = append(out, cutover.VerifiedTarget{Unreadable: err})
	}
	for _, t := range c.Record(time.Now(), false, nil).Targets {
		out = append(out, t.verified())
	}
	return out, nil
}

func (t TargetRecord) verified() cutover.VerifiedTarget {
	return cutover.VerifiedTarget{Target: t.Target, Tables: t.Tables, Missing: t.Missing, Changed: t.Changed, Extra: t.Extra, More: t.More}
}
