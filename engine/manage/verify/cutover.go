package verify

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/cutover"
)

// ForCutover compares all rows of a job that has caught up, for task.Environment.Verify.
func ForCutover(ctx context.Context, p *plan.Plan, common plugin.Job, build Build) ([]cutover.VerifiedTarget, error) {
	log := cmp.Or(common.Log, slog.Default())
	common.Log = slog.New(slog.DiscardHandler)
	c, err := Job(ctx, p, common, Options{Limit: 1, Repair: true, Build: build, Partial: !p.Env.Mirror})
	if err != nil {
		return nil, err
	}
	for _, r := range c.Results() {
		if len(r.Converted) > 0 {
			log.Warn("columns are not compared, because the target converts them", "target", r.Place, "columns", strings.Join(r.Converted, ", "))
		}
	}
	var out []cutover.VerifiedTarget
	for _, t := range c.Record(time.Now(), false, nil).Targets {
		out = append(out, cutover.VerifiedTarget{
			Tables: t.Tables, Missing: t.Missing, Changed: t.Changed, Extra: t.Extra, More: t.More,
		})
	}
	return out, nil
}
