package seatunneldiff

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/platform"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// machine is where a job runs.
type machine struct {
	zone       *time.Location
	compatible bool // the job has SeaTunnel's forms
}

func machineOf(c plugin.Compatibility) machine {
	m := machine{zone: time.Local, compatible: c.Forms == plugin.SeaTunnelForms}
	if zone, err := time.LoadLocation(c.Zone); err == nil && c.Zone != "" {
		m.zone = zone
	}
	return m
}

func (m machine) in(zone *time.Location) bool { return platform.SameOffsets(m.zone, zone) }

// The kinds of steps.
const (
	source    = "source"
	transform = "transform"
	sink      = "sink"
)

// step is a plugin with one of its tables.
type step struct {
	machine
	kind  string
	name  string // in lower case
	block *conf.Node
	// table is the output of a source, or the input of another plugin. It has no columns if the job is not planned.
	table       *record.Schema
	origin      string            // the name of the source
	originBlock *conf.Node        // the options of the source
	instants    []string          // see plugin.UTCSource
	target      plugin.TargetInfo // see Targets
	handed      bool              // the job continues from a savepoint of SeaTunnel
}

func plannedSteps(p *plan.Plan, targets Targets) (steps []step) {
	m := machineOf(p.Env.Compatibility)
	for _, pipeline := range p.Pipelines {
		from := pipeline.Source
		origin := strings.ToLower(from.Factory.Spec.Name)
		add := func(kind, name string, block *conf.Node, table *record.Schema) {
			steps = append(steps, step{machine: m, kind: kind, name: strings.ToLower(name), block: block, table: table,
				origin: origin, originBlock: from.Options.Raw(), handed: p.HandedOver})
		}
		for _, table := range from.Tables {
			add(source, origin, from.Options.Raw(), table)
			if from.UTCSource != nil {
				steps[len(steps)-1].instants = from.UTCSource.StoredInstants(table.Table())
			}
		}
		for _, t := range pipeline.Transforms {
			for _, table := range t.Tables {
				if table.Options != nil {
					add(transform, t.Factory.Spec.Name, table.Options.Raw(), table.Input)
				}
			}
		}
		for _, s := range pipeline.Sinks {
			for i, table := range s.Tables {
				add(sink, s.Factory.Spec.Name, table.Options.Raw(), table.Schema)
				steps[len(steps)-1].target = targets[&s.Tables[i]]
			}
		}
	}
	return steps
}

// writtenSteps assumes that each source feeds all other plugins.
func writtenSteps(f *job.File, m machine) (steps []step) {
	for _, from := range f.Source {
		origin := step{block: from}.word("plugin_name")
		add := func(kind string, blocks ...*conf.Node) {
			for _, block := range blocks {
				s := step{machine: m, kind: kind, block: block, table: &record.Schema{}, origin: origin, originBlock: from}
				s.name = s.word("plugin_name")
				steps = append(steps, s)
			}
		}
		add(source, from)
		add(transform, f.Transform...)
		add(sink, f.Sink...)
	}
	return steps
}

func (s step) is(kind, name string) bool { return s.kind == kind && s.name == name }

func (s step) has(key string) bool { return s.block.Lookup(key) != nil }

func (s step) text(key string) string {
	if f := s.block.Lookup(key); f != nil {
		return f.Value.Text
	}
	return ""
}

func (s step) word(key string) string { return strings.ToLower(s.text(key)) }

func (s step) list(key string) (texts []string) {
	if f := s.block.Lookup(key); f != nil {
		for _, item := range f.Value.Items {
			texts = append(texts, item.Text)
		}
	}
	return texts
}

func (s step) isFiles() bool { return strings.HasSuffix(s.name, "file") && s.name != "clickhousefile" }

// hasProperty reports whether kafka.config has a key, which may be quoted or nested.
func (s step) hasProperty(key string) bool {
	config := s.block.Lookup("kafka.config")
	return config != nil && config.Value.Lookup(key) != nil
}

// mayHave reports whether the step has a column of some kind, or its columns are not known.
func (s step) mayHave(kind record.Kind) bool {
	return len(s.table.Columns) == 0 || len(ofKind(kind)(s)) > 0
}

// format returns that of the step's files or messages, or "".
func (s step) format() string {
	switch {
	case s.name == "kafka":
		return cmp.Or(s.word("format"), "json")
	case s.isFiles():
		return cmp.Or(s.word("file_format_type"), "csv")
	}
	return ""
}

// database returns the parsed URL of a step that has one of MySQL's or PostgreSQL's protocol, or nil.
func (s step) database() *jdbcurl.Target {
	if s.name != "jdbc" {
		return nil
	}
	properties := map[string]string{}
	if given := s.block.Lookup("properties"); given != nil {
		for _, f := range given.Value.Fields {
			properties[f.Key] = f.Value.Text
		}
	}
	target, known, err := jdbcurl.Parse(strings.TrimSpace(s.text("url")), properties)
	if err != nil || !known {
		return nil
	}
	return target
}

// sessionIsUTC reports whether a step's sessions are in UTC although the machine is not.
func (s step) sessionIsUTC() bool {
	target := s.database()
	return target != nil && target.Zone == nil && !s.in(time.UTC)
}

func (s step) readsDatabase() bool {
	return slices.Contains([]string{"jdbc", "mysql-cdc", "postgres-cdc"}, s.origin)
}

// reads returns the test for a source with one of some formats.
func reads(formats ...string) func(step) bool {
	return func(s step) bool { return s.kind == source && slices.Contains(formats, s.format()) }
}

// writes returns the test for a sink with one of some formats.
func writes(formats ...string) func(step) bool {
	return func(s step) bool { return s.kind == sink && slices.Contains(formats, s.format()) }
}

// where returns the function that lists the columns of a step with some property.
func where(has func(record.Column) bool) func(step) []string {
	return func(s step) (names []string) {
		written := s.list("sink_columns")
		for _, c := range s.table.Columns {
			if has(c) && (written == nil || slices.Contains(written, c.Name)) {
				names = append(names, c.Name)
			}
		}
		return names
	}
}

// ofKind is where for the columns that contain one of some kinds.
func ofKind(kinds ...record.Kind) func(step) []string {
	return where(func(c record.Column) bool { return slices.ContainsFunc(kinds, c.Type.Contains) })
}

// among returns the function that keeps those of some columns that another list has, too.
func among(columns, list func(step) []string) func(step) []string {
	return func(s step) []string {
		listed := list(s)
		return slices.DeleteFunc(columns(s), func(name string) bool { return !slices.Contains(listed, name) })
	}
}
