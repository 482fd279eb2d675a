package hazard

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/record"
	"seikan/engine/runtime/records"
)

// maskTarget identifies a table, topic, folder or file by digests. It is a stored format.
type maskTarget struct {
	Name     string `json:"name"`     // the end of its name, which all spellings share
	Location string `json:"location"` // its address and name
	// Instance and File are its key together with the fields of feed.Origin, for a target that has a witness.
	Instance string `json:"instance,omitempty"`
	File     string `json:"file,omitempty"`
}

func (t maskTarget) is(other maskTarget) bool {
	return t.Location == other.Location || (t.Instance != "" && t.Instance == other.Instance) || (t.File != "" && t.File == other.File)
}

// maskRoute is a table of a source with one of its targets.
type maskRoute struct {
	pipeline *plan.Pipeline
	source   *record.Schema
	at       plan.Target

	own        mask // what the run notes; it may have no columns
	inClear    []string
	hasStreams bool // the target has the record of a stream

	keeper   *records.Route // nil if the target can keep no records
	recorded []recordedMask
	released []plugin.MaskRecord // if the run is admitted
}

func (r *maskRoute) sink() *plan.SinkNode  { return r.pipeline.Sinks[r.at.Sink] }
func (r *maskRoute) table() plan.SinkTable { return r.sink().Tables[r.at.Table] }

// continues reports whether the route has the source and the target of a mask. A clone or a replica has the same private values,
// and so has a query or a view of the same database.
func (r *maskRoute) continues(m mask) bool {
	return r.own.Target.is(m.Target) && r.reads(m.Source)
}

func (r *maskRoute) reads(source feed.Origin) bool {
	own := r.own.Source
	hasSameDatabase := own.Database != "" && own.Database == source.Database && own.Address == source.Address
	return hasSameDatabase || feed.Compare(source, own, nil) != feed.Other
}

// isEmpty reports whether the target is known to have no rows.
func (r *maskRoute) isEmpty(ctx context.Context, intent Intent) bool {
	if intent.OneFile {
		return !intent.ReplacesFile
	}
	task := plugin.Task{Log: slog.New(slog.DiscardHandler)}
	found, err := countedAppending(ctx, r.table(), task)
	if sink := r.table().AppendingSink; sink != nil && errors.Is(err, errors.ErrUnsupported) {
		found, err = sink.Appending(ctx)
	}
	return err == nil && !found.HasRows && !found.KeepsOne
}

// maskRoutes returns the routes that have masks, or may meet noted or recorded ones. It asks no server about any other.
func (g *Guard) maskRoutes(ctx context.Context, noted map[string][]mask, recorded masksByTable, waits bool) (all []*maskRoute, _ error) {
	maskedIn := map[string][]string{} // by maskTarget.Name
	for _, masks := range noted {
		for _, m := range masks {
			maskedIn[m.Target.Name] = append(maskedIn[m.Target.Name], m.Columns...)
		}
	}
	for _, p := range g.Plan.Pipelines {
		hasMasks := slices.ContainsFunc(p.Source.Tables, func(t *record.Schema) bool { return p.Masked(t.Table()) })
		if !hasMasks && len(maskedIn)+len(recorded) == 0 {
			continue
		}
		version := g.Plan.VersionOf(p)
		routes := g.routesWithMasks(p, version, maskedIn, recorded)
		if routes == nil {
			continue
		}
		found, err := records.Read(ctx, p, version, plugin.FeedRequest{Waits: waits, JobID: g.JobID})
		if failed, ok := errors.AsType[*records.Error](err); ok {
			return nil, &SinkError{p, failed.Sink, failed.Err}
		}
		if err != nil {
			return nil, err
		}
		identifyRoutes(routes, found)
		all = append(all, routes...)
	}
	return all, nil
}

func (g *Guard) routesWithMasks(p *plan.Pipeline, version change.Version, maskedIn map[string][]string, recorded masksByTable) (routes []*maskRoute) {
	for i, source := range p.Source.Tables {
		for k, at := range p.Targets(source.Table()) {
			planned := version.Tables[i].Routes[k]
			if planned.TargetLocation == "" { // the sink stores nothing
				continue
			}
			r := &maskRoute{pipeline: p, source: source, at: at, own: mask{Owner: g.maskOwner(), Stream: g.Plan.Env.Streaming}}
			r.own.Target = maskTargetOf(planned, r.table())
			r.own.Columns, r.inClear = p.ColumnsAt(source, at)
			r.recorded = recorded[sinkTable{r.sink(), at.Table}]
			if r.own.Columns != nil || r.recorded != nil || len(common(r.inClear, maskedIn[r.own.Target.Name])) > 0 {
				routes = append(routes, r)
			}
		}
	}
	return routes
}

// fileNameKeys are the options that keep the files of several jobs in one folder apart.
var fileNameKeys = []string{"file_name_expression", "filename_extension"}

func maskTargetOf(planned change.Route, table plan.SinkTable) maskTarget {
	location := []string{planned.TargetLocation}
	for _, key := range fileNameKeys {
		if field := table.Options.Raw().Lookup(key); field != nil {
			location = append(location, key, field.Value.Text)
		}
	}
	end := planned.TargetName[strings.LastIndexAny(planned.TargetName, "./")+1:]
	return maskTarget{Name: change.Digest(strings.ToLower(end)), Location: change.Digest(location...)}
}

// identifyRoutes adds what the servers say about themselves, so that the spelling of an address changes nothing.
func identifyRoutes(routes []*maskRoute, found *records.Pipeline) {
	recorded := map[plan.Target]*records.Route{}
	for _, route := range found.Routes() {
		recorded[route.At] = route
	}
	for _, r := range routes {
		r.own.Source = found.Origin(r.source.Table())
		route := recorded[r.at]
		if route == nil {
			continue
		}
		r.keeper = route
		r.hasStreams = len(streamsIn(route.Found, "")) > 0
		server := records.OriginOf(route.Target.Witness)
		if server.Instance != "" {
			r.own.Target.Instance = change.Digest(server.Instance, route.Own.Table)
		}
		if server.File != "" {
			r.own.Target.File = change.Digest(server.File, route.Own.Table)
		}
	}
}
