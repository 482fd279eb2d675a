package savedjob

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// JobSystems are where a job reads and writes. Each system appears once on its side, in the order of the job file.
type JobSystems struct {
	Sources []JobSystem `json:"sources,omitempty"`
	Targets []JobSystem `json:"targets,omitempty"`
}

// JobSystem is a source or a target as users know it.
type JobSystem struct {
	// Name is that of the connection, or else of the database product, such as PostgreSQL, or else of the plugin.
	Name       string `json:"name"`
	Plugin     string `json:"plugin"`
	Connection string `json:"connection,omitempty"`
}

// Connections returns the names of the connections on both sides, sorted.
func (s JobSystems) Connections() (names []string) {
	for _, system := range slices.Concat(s.Sources, s.Targets) {
		if system.Connection != "" {
			names = append(names, system.Connection)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// SystemsOfFlows names the sources and targets of a planned job.
func SystemsOfFlows(flows []plan.Flow) (out JobSystems) {
	for _, f := range flows {
		out.Sources = withSystem(out.Sources, f.From)
		out.Targets = withSystem(out.Targets, f.To)
	}
	return out
}

// SystemsOfSaved names the sources and targets in the current file of a saved job. It opens no secret and connects to nothing.
func SystemsOfSaved(s state.SavedJob) (JobSystems, error) {
	var run state.Submit
	if err := json.Unmarshal([]byte(s.Job), &run); err != nil {
		return JobSystems{}, fmt.Errorf("read saved job %s: %w", s.Name, err)
	}
	run.Text = job.WithStartTemplates(run.Text)
	return systemsOfRun(run)
}

func systemsOfRun(run state.Submit) (out JobSystems, _ error) {
	file, err := submit.ParseStored(rowOf(run), nil)
	if err != nil {
		return out, err
	}
	for _, block := range file.Source {
		out.Sources = withSystem(out.Sources, systemOfBlock("source", block))
	}
	for _, block := range file.Sink {
		out.Targets = withSystem(out.Targets, systemOfBlock("sink", block))
	}
	return out, nil
}

func systemOfBlock(kind string, block *conf.Node) plan.System {
	text := func(key string) string {
		if field := block.Get(key); field != nil {
			return field.Value.Text
		}
		return ""
	}
	system := plan.System{Plugin: text("plugin_name"), Address: text("url")}
	if spec := submit.Specs(kind, system.Plugin); spec != nil {
		system.Plugin = spec.Name
		system.Connection = spec.ConnectionName(block)
	}
	return system
}

// withSystem adds a system to a side unless its name is there.
func withSystem(side []JobSystem, s plan.System) []JobSystem {
	connection := secret.Mask(s.Connection)
	named := JobSystem{Name: cmp.Or(connection, productOf(s)), Plugin: s.Plugin, Connection: connection}
	if slices.ContainsFunc(side, func(other JobSystem) bool { return other.Name == named.Name }) {
		return side
	}
	return append(side, named)
}

// productOf returns the database that a system's plugin or JDBC address stands for, or else the plugin.
func productOf(s plan.System) string {
	if s.Plugin != "Jdbc" {
		return cmp.Or(productByPlugin[s.Plugin], s.Plugin)
	}
	scheme, _, _ := strings.Cut(strings.TrimPrefix(strings.ToLower(s.Address), "jdbc:"), ":")
	return cmp.Or(productByScheme[scheme], s.Plugin)
}

var productByPlugin = map[string]string{
	"Postgres-CDC": "PostgreSQL",
	"MySQL-CDC":    "MySQL",
	"MongoDB-CDC":  "MongoDB",
	"Clickhouse":   "ClickHouse",
}

var productByScheme = map[string]string{
	"postgresql": "PostgreSQL",
	"mysql":      "MySQL",
	"mariadb":    "MariaDB",
	"sqlite":     "SQLite",
	"sqlserver":  "SQL Server",
	"oracle":     "Oracle",
	"db2":        "Db2",
	"redshift":   "Redshift",
	"opengauss":  "openGauss",
	"kingbase8":  "Kingbase",
	"tidb":       "TiDB",
	"oceanbase":  "OceanBase",
}
