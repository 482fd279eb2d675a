package change

import "slices"

// Predecessor returns the route of before that wrote the target of a route of after, or one with its name at another address.
// before is the table that has the same pipeline and name in the old version.
func Predecessor(before Table, is Route) (Route, bool) {
	if was, existed := counterpart(before.Routes, is); existed {
		return was, true
	}
	sameLocation := func(r Route) bool { return r.TargetLocation != "" && r.TargetLocation == is.TargetLocation }
	i := slices.IndexFunc(before.Routes, sameLocation)
	if i < 0 {
		i = slices.IndexFunc(before.Routes, func(r Route) bool { return r.TargetName == is.TargetName && r.Plugin == is.Plugin })
	}
	if i < 0 {
		return Route{}, false
	}
	return before.Routes[i], true
}

// Remasked returns the indexes of the routes of after that write other masks into a target of before.
func Remasked(before, after Table) (routes []int) {
	for i, is := range after.Routes {
		was, continues := Predecessor(before, is)
		if continues && is.Digests[Masks] != "" && is.Digests[Masks] != was.Digests[Masks] {
			routes = append(routes, i)
		}
	}
	return routes
}

// Requests reports whether the user has requested a deletion. The approval may be nil.
func (a *Approval) Requests(d Deletion) bool { return a != nil && slices.Contains(a.Delete, d) }

// RequestsInAnyPipeline is Requests for state that survives a new order of the job's sources.
func (a *Approval) RequestsInAnyPipeline(d Deletion) bool {
	return a != nil && slices.ContainsFunc(a.Delete, func(requested Deletion) bool {
		return requested.Table == d.Table && requested.ID() == d.ID()
	})
}

// LeftBehind returns the columns and targets that stay after a change, including those of earlier changes that the new version
// does not write either. plan is the result of Compare. A request to drop one has no effect, because it can be withdrawn.
func LeftBehind(before, after Version, plan Plan) []Deletion {
	written := targetsOf(after)
	earlier := slices.DeleteFunc(slices.Clone(before.Left), func(d Deletion) bool {
		return d.Kind != DropTarget || written[d.Target] // Compare offers the columns again
	})
	var left []Deletion
	for _, d := range slices.Concat(earlier, plan.Deletions()) {
		if d.Kind != DeleteRows && !slices.Contains(left, d) {
			left = append(left, d)
		}
	}
	return left
}

// offerLeftColumns adds the columns that earlier changes have left in a table's targets, unless the new version writes them.
func (c *TableChange) offerLeftColumns(left []Deletion, before, after Table) {
	for _, d := range left {
		if d.Kind != DropColumn || d.Pipeline != c.Pipeline || d.Table != c.Table {
			continue
		}
		for _, is := range after.Routes {
			was, existed := Predecessor(before, is)
			returns := slices.Contains(is.Computed, d.Column) || slices.Contains(without(was.Omitted, is.Omitted), d.Column)
			if existed && is.TargetName == d.Target && !returns {
				c.offer(DropColumn, d.Target, d.Column)
			}
		}
	}
}

// offerForeignRows adds the rows of new targets that the source may lack: those of a mirror, and those of a target that an earlier
// change has left behind.
func (c *TableChange) offerForeignRows(t Table, mirrored map[string]bool, left []Deletion) {
	for _, r := range t.Routes {
		isNew := slices.Contains(c.NewTargets, r.TargetName) && !mirrored[r.Digests[Target]]
		returns := slices.ContainsFunc(left, func(d Deletion) bool { return d.Kind == DropTarget && d.Target == r.TargetName })
		if isNew && r.Overwrites && (t.Mirror || returns) {
			c.offer(DeleteRows, r.TargetName, "")
		}
	}
}
