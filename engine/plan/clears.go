package plan

import (
	"context"
	"strings"

	"seikan/engine/plugin"
)

// clearers returns the targets of a source's table if all of them can be emptied and get no rows of other tables, else nil.
func (p *Pipeline) clearers(table string) (all []plugin.Clearer) {
	for _, t := range p.Targets(table) {
		clearer := p.Sinks[t.Sink].Tables[t.Table].Clearer
		if clearer == nil || p.traced().shared[t] || clearer.Clearable() == "" {
			return nil
		}
		all = append(all, clearer)
	}
	return all
}

// ClearableTargets identifies the targets of a source's table. It returns "" unless all of them can be emptied for it.
func (p *Pipeline) ClearableTargets(table string) string {
	var names []string
	for _, target := range p.clearers(table) {
		names = append(names, target.Clearable())
	}
	return strings.Join(names, ", ")
}

// EmptyTargets implements plugin.Targets.
func (p *Pipeline) EmptyTargets(ctx context.Context, table string) string {
	for _, target := range p.clearers(table) {
		if rows, err := target.CountRows(ctx); rows > 0 || err != nil { // the user may only write
			return ""
		}
	}
	return p.ClearableTargets(table)
}
