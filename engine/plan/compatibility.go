package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"seikan/engine/foundation/platform"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/localtimes"
)

// chooseForms completes e.Compatibility. The first of these decides: the run if it has begun, env, a handover, and the installation.
// The last is meant for SeaTunnel's job files, so it does not apply with native types.
func (e *Env) chooseForms(job plugin.Job) {
	asked := e.Compatibility.Forms
	e.Compatibility = job.Compatibility
	switch {
	case job.Compatibility.Fixed:
		if cmp.Or(asked, e.Compatibility.Forms) != e.Compatibility.Forms && job.Log != nil && !job.Started {
			job.Log.Warn("a restored job keeps the compatibility that it started with", plugin.CompatibilityKey, e.Compatibility.Forms)
		}
	case asked != "":
		e.Compatibility.Forms = asked
	case job.HandedOver != nil: // its targets have these forms
		e.Compatibility.Forms = plugin.SeaTunnelForms
	case e.NativeTypes:
		e.Compatibility.Forms = plugin.OwnForms
	case !job.Has(release.SeaTunnelForms):
		e.Compatibility.Forms = ""
	}
}

// SeaTunnelZone returns the name of plugin.Job.SeaTunnelZone, which a run stores, or "" if the job has none.
func (e Env) SeaTunnelZone() string {
	if e.Compatibility.Forms != plugin.SeaTunnelForms {
		return ""
	}
	return e.Compatibility.Zone
}

// loadZone returns plugin.Job.SeaTunnelZone.
func (e *Env) loadZone() (*time.Location, error) {
	if e.Compatibility.Forms != plugin.SeaTunnelForms {
		return nil, nil
	}
	if e.NativeTypes {
		return nil, conf.Diagnostic{Message: "compatibility = seatunnel contradicts types = native", Help: "remove one of them from env"}
	}
	e.Compatibility.Zone = cmp.Or(e.Compatibility.Zone, platform.ZoneName())
	zone, err := time.LoadLocation(e.Compatibility.Zone)
	if err != nil || e.Compatibility.Zone == "" {
		return nil, conf.Diagnostic{Message: "compatibility = seatunnel needs the name of this machine's time zone", Cause: err,
			Help: "set the variable TZ, or -Duser.timezone, to a name such as Asia/Shanghai"}
	}
	return zone, nil
}

// planLocalTimes puts the transform localtimes behind the sources that need it, and returns the new nodes.
func (b *builder) planLocalTimes(sources []*node) (added []*node) {
	for _, source := range sources {
		planned := b.source[source]
		if b.common.SeaTunnelZone == nil || planned == nil || !planned.needsLocalTimes() || !feeds(source, wantsLocalTimes) {
			continue
		}
		implied := node{kind: "transform", name: localtimes.Factory.Spec.Name, implied: localtimes.Factory, block: conf.ObjectOf(),
			at: source.at, output: source.output}
		n := source.insertBehind(implied, func(child *node) bool { return wantsLocalTimes(child) || feeds(child, wantsLocalTimes) })
		options, _ := b.parse(n.implied.Spec, n.block) // the block is empty
		tn := &TransformNode{Action: fmt.Sprintf("Source[%d]-%s", source.index, n.name), Factory: n.implied, Options: options, Job: b.common}
		for _, table := range planned.Tables {
			t, err := b.transformTable(tn, table, options)
			b.problems.AddErr(n.at, err)
			tn.Tables = append(tn.Tables, t)
		}
		b.transform[n], b.tables[n] = tn, tn.Output()
		added = append(added, n)
	}
	return added
}

// needsLocalTimes reports whether a source has instants to convert, or may get some by a schema change.
func (s *SourceNode) needsLocalTimes() bool {
	isAffected := func(c record.Column) bool { return localtimes.Converts(c) || (s.ChangeSource != nil && !c.Verbatim) }
	return s.Factory.KeepsInstants && slices.ContainsFunc(s.Tables, func(t *record.Schema) bool { return slices.ContainsFunc(t.Columns, isAffected) })
}

// wantsLocalTimes reports whether a node is a sink that cannot take instants, or a union, whose inputs must have the same types.
// Other nodes get instants, because a local time is ambiguous when daylight saving time ends.
func wantsLocalTimes(n *node) bool {
	if isUnion := len(n.parents) > 1; isUnion || n.kind != "sink" {
		return isUnion
	}
	f, _ := plugin.FindSink(n.name)         // the name is resolved
	opts, problems := f.Spec.Parse(n.block) // they are reported when the sink is made
	return f.TakesInstants == nil || problems.Err() != nil || !f.TakesInstants(opts)
}
