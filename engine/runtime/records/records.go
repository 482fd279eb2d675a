// Package records reads and writes what the targets of a pipeline keep about its feeds (P17). It gathers facts for feed.Decide,
// and must never decide.
//
// Start reading at [Read]. Package hazard calls it for streams and for the first run of a cursor, and package revision for each
// run of a cursor.
package records

import (
	"cmp"
	"context"
	"os"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
)

// Pipeline is what the source and the targets of a pipeline say now.
type Pipeline struct {
	Witness feed.Witness // of the source
	Targets []*Target

	origins map[string]feed.Origin // by table of the source
	routes  map[routeID]*Route
}

type routeID struct {
	table string
	index int
}

// Target is a database that can keep records, as one writer of a sink sees it.
type Target struct {
	plugin.Feeds
	Sink   *plan.SinkNode
	Routes []*Route

	surveyor plugin.Surveyor
}

// Route is the way from a table of the source to a table of a Target.
type Route struct {
	change.Route
	Source string      // the name of the source's table
	At     plan.Target // the table of the sink
	Target *Target

	Own      feed.Record   // what a run of this plan records, apart from its feed, role, owner and serial
	Found    []feed.Record // all records of the table
	Upstream []feed.Record // see plugin.Feeds
	HasRows  bool          // see plugin.Feeds
}

// Error is the error of a target.
type Error struct {
	Sink *plan.SinkNode
	Err  error
}

// Error returns the text of Err.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }

// Read asks the source and the targets of a pipeline, and changes nothing. version is that of the pipeline.
func Read(ctx context.Context, p *plan.Pipeline, version change.Version, request plugin.FeedRequest) (_ *Pipeline, err error) {
	out := &Pipeline{origins: map[string]feed.Origin{}, routes: map[routeID]*Route{}}
	if source := p.Source.WitnessSource; source != nil {
		if out.Witness, err = source.Witness(ctx); err != nil {
			return nil, err
		}
	}
	tables, err := out.readTargets(ctx, p, request)
	if err != nil {
		return nil, err
	}
	host, _ := os.Hostname() // without one, all machines look alike
	isNodeBound := p.Source.Source.Traits().NodeBound.Reason != ""
	for _, t := range version.Tables {
		name, isLocal := p.Source.NameOf(t.Name)
		origin := OriginOf(out.Witness)
		folder := out.Witness.Folders[t.Name]
		if name == "" || name == plugin.QueryName {
			name = t.Name
		}
		origin.Table = change.Digest(cmp.Or(folder, name))
		for i, at := range p.Targets(t.Name) {
			location := []string{cmp.Or(folder, t.Routes[i].SourceLocation), out.Witness.Place}
			if isLocal || isNodeBound {
				location = append(location, host)
			}
			if location[0] != "" {
				origin.Location = change.Digest(location...)
			}
			route, keepsRecords := tables[at]
			if !keepsRecords {
				continue
			}
			route.Route, route.Source = t.Routes[i], t.Name
			route.Own.Origin, route.Own.Masked = origin, t.Masked
			route.Own.Server = OriginOf(route.Target.Witness).Instance
			route.Own.Locations = route.Aliases()
			route.Target.Routes = append(route.Target.Routes, &route)
			out.routes[routeID{t.Name, i}] = &route
		}
		out.origins[t.Name] = origin
	}
	return out, nil
}

// readTargets sets p.Targets, and returns what is known of each of their tables.
func (p *Pipeline) readTargets(ctx context.Context, pipeline *plan.Pipeline, request plugin.FeedRequest) (map[plan.Target]Route, error) {
	tables := map[plan.Target]Route{}
	for i, sink := range pipeline.Sinks {
		for _, group := range sink.Groups() {
			if group.Surveyor == nil {
				continue
			}
			feeds, err := group.Surveyor.ReadFeeds(ctx, request)
			if err != nil {
				return nil, &Error{sink, err}
			}
			target := &Target{Feeds: feeds, Sink: sink, surveyor: group.Surveyor}
			p.Targets = append(p.Targets, target)
			byTable := map[string][]feed.Record{}
			for _, r := range feeds.Records {
				byTable[r.Table] = append(byTable[r.Table], r)
			}
			for k, key := range feeds.Tables {
				route := Route{At: plan.Target{Sink: i, Table: group.Tables[k]}, Target: target, Found: byTable[key]}
				route.Own.Table = key
				route.HasRows = feeds.HasRows != nil && feeds.HasRows[k]
				if feeds.Upstream != nil {
					route.Upstream = feeds.Upstream[k]
				}
				tables[route.At] = route
			}
		}
	}
	return tables, nil
}

// OriginOf returns the part of a feed.Origin that describes the database.
func OriginOf(w feed.Witness) feed.Origin {
	digest := func(text string) string {
		if text == "" {
			return ""
		}
		return change.Digest(text)
	}
	return feed.Origin{Address: digest(w.Place), Database: digest(w.Database), Instance: digest(w.Instance),
		Account: digest(w.Account), File: digest(w.File), Slot: w.Slot}
}

// Origin returns that of a table of the source.
func (p *Pipeline) Origin(table string) feed.Origin { return p.origins[table] }

// Routes returns the routes to all Targets.
func (p *Pipeline) Routes() (all []*Route) {
	for _, t := range p.Targets {
		all = append(all, t.Routes...)
	}
	return all
}

// Route returns the route with an index in change.Table.Routes, or nil if its target can keep no record.
func (p *Pipeline) Route(table string, index int) *Route { return p.routes[routeID{table, index}] }

// Write changes the records of a target. denied is the reason if the user may not do that.
func (t *Target) Write(ctx context.Context, task plugin.Task, c plugin.FeedChange) (denied, err error) {
	if len(c.Set)+len(c.Release)+len(c.Fence)+len(c.SetMasks)+len(c.ReleaseMasks) == 0 {
		return nil, nil
	}
	task.Action = t.Sink.Action
	err = t.surveyor.WriteFeeds(ctx, task, c)
	switch {
	case err == nil:
		return nil, nil
	case retry.IsPermanent(err):
		return err, nil
	}
	return nil, err
}

// Aliases returns the change.Route.TargetLocation at which the present server of the target has answered, including this one.
func (r *Route) Aliases() []string {
	aliases := []string{r.TargetLocation}
	for _, record := range r.Found {
		if record.Server != "" && record.Server == r.Own.Server {
			aliases = append(aliases, record.Locations...)
		}
	}
	slices.Sort(aliases)
	return slices.Compact(aliases)
}

// IsTargetOf reports whether a record was written to the database of the route, and did not come there with a dump.
func (r *Route) IsTargetOf(record feed.Record) bool {
	isSameServer := record.Server != "" && record.Server == r.Own.Server
	return isSameServer || slices.Contains(record.Locations, r.TargetLocation)
}
