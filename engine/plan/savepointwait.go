package plan

// SavepointWaits reports whether a savepoint must let the readers complete their splits, however long that takes.
func (p *Pipeline) SavepointWaits() bool {
	for _, postponed := range p.postponements {
		if postponed != (Postponement{}) {
			return !p.Source.Source.Traits().Unbounded
		}
	}
	return false
}
