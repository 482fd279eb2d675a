// Package seatunneldiff has the list of the ways in which a job's output differs from SeaTunnel's, and finds those that apply to a job.
// seikan check, the warnings of a run and the manual all use this list, and appliance/testbed/oracle tests it against SeaTunnel.
//
// Start reading at list.go. The package only looks at job files and plans; it must never connect to a system.
package seatunneldiff

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Entry is one kind of deviation.
type Entry struct {
	// ID names the entry in the manual and in JSON. It never changes.
	ID string
	// Case says what is affected, and the other two what each engine makes of it.
	Case, SeaTunnel, Seikan string
	// Remedy says how to get SeaTunnel's output, or else what to do.
	Remedy string
	// Minor indicates that consumers get the same values from ordinary rows.
	Minor bool
	// Topic names the connectors whose behavior the entry describes. It is "" for the entries about compared values.
	Topic string

	zoned   bool                // the time zone causes it
	applies func(step) bool     // by the options
	columns func(step) []string // nil if the entry is about the whole step; otherwise, it needs one of them
}

// UseSetting is the Remedy of the entries that the setting compatibility removes.
const UseSetting = "set compatibility = seatunnel"

// Finding is an Entry that applies to a plugin of a job.
type Finding struct {
	*Entry
	Table   string // "" if it applies to all tables
	Columns []string
}

// Targets describes the tables of those sinks that have been inspected.
type Targets map[*plan.SinkTable]plugin.TargetInfo

// InPlan returns the deviations of a planned job, in the order of List. targets may be nil.
func InPlan(p *plan.Plan, targets Targets) []Finding { return find(plannedSteps(p, targets), List) }

// InFile returns the deviations that the options alone show, for a job that cannot be planned.
func InFile(f *job.File, installation plugin.Compatibility) []Finding {
	env, _ := plan.ParseEnv(f.Env) // the caller reports its problems
	installation.Forms = cmp.Or(env.Compatibility.Forms, installation.Forms)
	return find(writtenSteps(plan.WithDefaults(f), machineOf(installation)), List)
}

func find(steps []step, entries []Entry) (found []Finding) {
	for i := range entries {
		e := &entries[i]
		seen := map[string]bool{}
		for _, s := range steps {
			if (s.compatible && e.Remedy == UseSetting) || !e.applies(s) {
				continue
			}
			f := Finding{Entry: e}
			if e.columns != nil {
				f.Table, f.Columns = s.table.Table(), e.columns(s)
			}
			if key := fmt.Sprint(f.Table, f.Columns); !seen[key] && (e.columns == nil || len(f.Columns) > 0) {
				seen[key] = true
				found = append(found, f)
			}
		}
	}
	return found
}

// Summary lists the columns that each remedy is for, with the IDs of their deviations.
func Summary(findings []Finding) string {
	var remedies, texts []string
	groups := map[string][]Finding{}
	ids := map[string][]string{}
	for _, f := range findings {
		if groups[f.Remedy] == nil {
			remedies = append(remedies, f.Remedy)
		}
		groups[f.Remedy] = append(groups[f.Remedy], f)
		ids[f.Remedy] = append(ids[f.Remedy], f.ID)
	}
	for _, remedy := range remedies {
		texts = append(texts, fmt.Sprintf("%s (%s: %s)", places(groups[remedy], 6), strings.Join(slices.Compact(ids[remedy]), ", "), remedy))
	}
	return strings.Join(texts, "; ")
}

// places names the first of the columns of some findings, or their cases if they have none.
func places(findings []Finding, most int) string {
	tables := map[string]bool{"": true}
	for _, f := range findings {
		tables[f.Table] = true
	}
	var names []string
	seen := map[string]bool{}
	add := func(name string) {
		if !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	for _, f := range findings {
		if len(f.Columns) == 0 {
			add(strings.ReplaceAll(f.Case, "`", ""))
		}
		for _, column := range f.Columns {
			if hasSeveral := len(tables) > 2; hasSeveral && f.Table != "" {
				column = f.Table + "." + column
			}
			add(column)
		}
	}
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// ErrOtherOutput is the Cause of the Warnings.
var ErrOtherOutput = errors.New("the output differs from SeaTunnel's")

// Warnings returns what a new run says about its deviations.
func Warnings(p *plan.Plan) conf.Diagnostics {
	switch {
	case p.Env.Compatibility.Fixed:
		return nil
	case p.HandedOver:
		return handoverWarnings(p)
	}
	return zoneWarning(p)
}

// handoverWarnings names all that changes in the middle of a target. A savepoint does not have SeaTunnel's time zone.
func handoverWarnings(p *plan.Plan) (warnings conf.Diagnostics) {
	warning := conf.Diagnostic{Warning: true, Cause: ErrOtherOutput}
	if found := slices.DeleteFunc(InPlan(p, nil), func(f Finding) bool { return f.Minor }); len(found) > 0 {
		warning.Help = "seikan help deviations explains them"
		warnings.Add(warning.Saying("the output after the handover differs from SeaTunnel's: %s", Summary(found)))
	}
	if found := dependOnZone(plannedSteps(p, nil), p.SeaTunnelZone); p.SeaTunnelZone != nil && len(found) > 0 {
		warning.Help = "if it ran in another one, these values are shifted: stop the job, and copy again with TZ set to that zone"
		warnings.Add(warning.Saying("the job assumes that SeaTunnel has written %s in the time zone %s", places(found, 20), p.Env.SeaTunnelZone()))
	}
	return warnings
}

// dependOnZone returns all that SeaTunnel would write differently in another time zone, whichever this machine has.
func dependOnZone(steps []step, assumed *time.Location) []Finding {
	const offsetOfNoZone = 1
	for i := range steps {
		steps[i].machine = machine{zone: time.FixedZone("", offsetOfNoZone)}
	}
	instants := Entry{
		applies: func(s step) bool { return s.kind == source },
		columns: where(func(c record.Column) bool { return c.Type.Contains(record.TimestampTZ) || c.Zone == assumed }),
	}
	converted := Entry{
		applies: func(s step) bool { return s.kind != transform && !s.isCompared() },
		columns: ofKind(record.Timestamp),
	}
	computed := Entry{
		Case:    "the times that Sql computes",
		applies: func(s step) bool { return s.is(transform, "sql") && zonedFunctions.MatchString(s.text("query")) },
	}
	listed := slices.DeleteFunc(slices.Clone(List), func(e Entry) bool { return !e.zoned && e.ID != urlZone })
	return find(steps, append(listed, instants, converted, computed))
}

// zoneWarning names the columns whose times depend on the setting compatibility. It is empty in UTC, and if the setting has a value.
func zoneWarning(p *plan.Plan) conf.Diagnostics {
	if p.Env.Compatibility.Forms != "" || machineOf(p.Env.Compatibility).in(time.UTC) {
		return nil
	}
	zoned := slices.DeleteFunc(slices.Clone(List), func(e Entry) bool { return !e.zoned })
	hosted := Entry{
		applies: func(s step) bool { return plugin.FindHosted(s.kind, s.name) != nil },
		columns: ofKind(record.Timestamp, record.TimestampTZ),
	}
	found := find(plannedSteps(p, nil), append(zoned, hosted))
	if len(found) == 0 {
		return nil
	}
	warning := conf.Diagnostic{Warning: true, Origin: report.Predicted, Cause: ErrOtherOutput,
		Help: "for SeaTunnel's times, set compatibility = seatunnel in env, or in seatunnel.yaml under seatunnel.seikan; " +
			"compatibility = seikan keeps UTC without this warning"}
	return conf.Diagnostics{warning.Saying("the job uses UTC where SeaTunnel uses this machine's time zone, which can change %s", places(found, 20))}
}

// compared are the plugins whose output is tested against SeaTunnel's, and those that store nothing. All file connectors share
// the formats of LocalFile.
var compared = []string{"jdbc", "kafka", "mysql-cdc", "fakesource", "console", "assert",
	"copy", "fieldmapper", "filter", "filterrowkind", "jsonpath", "replace", "split", "sql"}

// NotCompared returns the plugins of a job whose values have not been compared with SeaTunnel's.
func NotCompared(f *job.File) (names []string) {
	for _, s := range writtenSteps(f, machine{}) {
		switch {
		case s.isCompared():
		case s.name == "jdbc":
			names = append(names, "Jdbc with this database")
		default:
			names = append(names, s.text("plugin_name"))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (s step) isCompared() bool {
	if s.name == "jdbc" {
		return s.database() != nil
	}
	return s.isFiles() || slices.Contains(compared, s.name)
}
