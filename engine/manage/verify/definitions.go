package verify

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
)

// Definitions compares the definitions of the tables that a job writes with those of its source. Nothing is written. It fails
// if no sink of the job can do that.
func Definitions(ctx context.Context, p *plan.Plan) ([]report.Difference, error) {
	return compareDefinitions(ctx, p, false)
}

// PlanDefinitions divides the result of Definitions into the differences that a cutover is going to remove, and the others.
// The lists are not nil, even with an error.
func PlanDefinitions(ctx context.Context, p *plan.Plan) (applied, remaining []report.Difference, err error) {
	if applied, err = compareDefinitions(ctx, p, false); err == nil {
		remaining, err = compareDefinitions(ctx, p, true)
	}
	if err != nil {
		return []report.Difference{}, []report.Difference{}, err
	}
	remains := func(d report.Difference) bool { return slices.ContainsFunc(remaining, d.Repeats) }
	return slices.DeleteFunc(applied, remains), remaining, nil
}

// ErrNoDefinitions indicates that no sink of a job can compare definitions.
var ErrNoDefinitions = errors.New("definitions are compared only for jobs that copy tables between PostgreSQL, MySQL, MariaDB and SQLite")

func compareDefinitions(ctx context.Context, p *plan.Plan, pending bool) ([]report.Difference, error) {
	out := []report.Difference{}
	compared := false
	for _, pipeline := range p.Pipelines {
		for _, sink := range pipeline.Sinks {
			for _, g := range sink.Groups() {
				comparer := g.Completer
				if comparer == nil {
					continue
				}
				found, err := comparer.CompareDefinitions(ctx, pending)
				if errors.Is(err, errors.ErrUnsupported) {
					continue
				}
				if err != nil {
					return nil, advice.Errorf("%s: %w", advice.Vertex(sink.Action), err)
				}
				compared = true
				out = append(out, found...)
			}
		}
	}
	if !compared {
		return nil, ErrNoDefinitions
	}
	return out, nil
}
