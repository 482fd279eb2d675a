package reporting

import (
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/report"
)

// remedyTimeout limits the check of a remedy. If it expires, the difference stays.
const remedyTimeout = 30 * time.Second

// withoutRemedied removes the missed changes whose remedy all sinks confirm from some differences, and from the account.
func (a *Account) withoutRemedied(ctx context.Context, differences []report.Difference) []report.Difference {
	return slices.DeleteFunc(differences, func(d report.Difference) bool {
		if d.Code != report.ChangesMissed || !a.isRemedied(ctx, d) {
			return false
		}
		a.found.Delete(func(other report.Difference) bool { return other.Table == d.Table && other.Cause == d.Cause })
		return true
	})
}

func (a *Account) isRemedied(ctx context.Context, d report.Difference) bool {
	ctx, cancel := context.WithTimeout(ctx, remedyTimeout)
	defer cancel()
	var answers []bool
	for _, s := range a.coordinator.Sinks() {
		for _, g := range s.Groups() {
			checker := g.RuleChecker
			if checker == nil {
				return false
			}
			remedied, err := checker.Remedied(ctx, d)
			answers = append(answers, remedied && err == nil) // the next check asks again
		}
	}
	return answers != nil && !slices.Contains(answers, false)
}
