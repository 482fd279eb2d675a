package verify

import (
	"context"
	"log/slog"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/cutover"
)

// ForCutover compares all rows of a job that has caught up, for task.Environment.Verify.
func ForCutover(ctx context.Context, p *plan.Plan, common plugin.Job, build Build) ([]cutover.VerifiedTarget, error) {
	common.Log = slog.New(slog.DiscardHandler)
	c, err := Job(ctx, p, common, Options{Limit: 1, Repair: true, Build: build, Partial: !p.Env.Mirror})
	if err != nil {
		return nil, err
	}
	var out []cutover.VerifiedTarget
	for _, t := range c.Record(time.Now(), false, nil).Targets {
		out = append(out, cutover.VerifiedTarget{
			Tables: t.Tables, Missing: t.Missing, Changed: t.Changed, Extra: t.Extra, More: t.More,
		})
	}
	return out, nil
}
