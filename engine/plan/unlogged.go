package plan

import (
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// withdrawMetRules withdraws the differences and warnings of the unlogged rules that all targets have or apply.
func (b *builder) withdrawMetRules(plan *Plan, sources []*node) {
	met := map[report.Difference]bool{} // two pipelines may report the same
	for i, p := range plan.Pipelines {
		source := p.Source.UnloggedSource
		if source == nil {
			continue
		}
		own := b.rulesOfTargets(p, sources[i], source.UnloggedRules())
		own = slices.Concat(own, source.PassCascades(own, p.cascadeAppliers()))
		for _, rule := range source.UnloggedRules() {
			others, known := met[rule.Difference]
			isSame := func(r plugin.UnloggedRule) bool { return r.Difference == rule.Difference }
			met[rule.Difference] = slices.ContainsFunc(own, isSame) && (others || !known)
		}
	}
	b.common.Differences.Delete(func(d report.Difference) bool { return met[d] })
	for d, isMet := range met {
		*b.problems = slices.DeleteFunc(*b.problems, func(p conf.Diagnostic) bool {
			isCause := func(part *advice.Message) bool { return part.Error() == d.Cause }
			return isMet && p.Warning && p.Parts().Find(isCause) != nil
		})
	}
}

// rulesOfTargets returns those of the rules that all targets of a pipeline have. A target that does not answer has none.
// A strict job would then fail for good, so it gets the error, which may pass.
func (b *builder) rulesOfTargets(p *Pipeline, source *node, rules []plugin.UnloggedRule) []plugin.UnloggedRule {
	for _, s := range p.Sinks {
		if len(rules) == 0 {
			break
		}
		has, err := s.hasRules(b.ctx, rules)
		if err != nil && b.env.Strict {
			b.reportFailure(source, err)
		}
		var kept []plugin.UnloggedRule
		for i, rule := range rules {
			if has[i] {
				kept = append(kept, rule)
			}
		}
		rules = kept
	}
	return rules
}

// cascadeAppliers returns the function that reports whether all targets of a table apply cascades. One writer must get all
// tables of a sink, as the source has them.
func (p *Pipeline) cascadeAppliers() func(table string) bool {
	all := !slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool {
		groups := s.Groups()
		if !slices.Equal(s.Inputs, []int{0}) || len(groups) != 1 {
			return true
		}
		applier := groups[0].RuleChecker
		return applier == nil || !applier.AppliesCascades()
	})
	return func(table string) bool { return all && p.Prunes(table) != nil }
}

// hasRules reports for each rule whether the sink's target is known to have it, also with an error.
func (s *SinkNode) hasRules(ctx context.Context, rules []plugin.UnloggedRule) ([]bool, error) {
	has := make([]bool, len(rules))
	if !slices.Equal(s.Inputs, []int{0}) { // a transform may change what a rule depends on
		return has, nil
	}
	for _, g := range s.Groups() {
		checker := g.RuleChecker
		if checker == nil {
			continue
		}
		inGroup, err := checker.HasRules(ctx, rules)
		if err != nil {
			return has, err
		}
		for i := range has {
			has[i] = has[i] || inGroup[i]
		}
	}
	return has, nil
}
