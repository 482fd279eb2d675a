package plan

import (
	"strings"

	"seikan/engine/plugin"
)

// Clearers implements plugin.Targets.
func (p *Pipeline) Clearers(table string) (all []plugin.Clearer) {
	for _, t := range p.Targets(table) {
		clearer := p.Sinks[t.Sink].Tables[t.Table].Clearer
		if clearer == nil || p.traced().shared[t] || clearer.Clearable() == "" {
			return nil
		}
		if d := p.Sinks[t.Sink].Tables[t.Table].destination; d.Tables > 1 { // of any sink of the job
			return nil
		}
		all = append(all, clearer)
	}
	return all
}

// ClearableTargets identifies the targets of a source's table. It returns "" unless all of them can be emptied for it.
func (p *Pipeline) ClearableTargets(table string) string {
	return strings.Join(plugin.ClearableNames(p.Clearers(table)), ", ")
}
