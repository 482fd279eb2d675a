package jobgen

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// Guided is a copy between two named connections, as the console's New job describes it.
type Guided struct {
	Name   string   `json:"name"`   // of the job
	Source string   `json:"source"` // connection, or the path of an uploaded file
	Tables []string `json:"tables"` // tables of a database, or one topic or path
	Target string   `json:"target"` // connection
	// Within is the schema, folder or topic in the target. For a topic or path that goes to a database, it is the table.
	Within      string `json:"within,omitempty"`
	Format      string `json:"format,omitempty"`       // of files and messages
	Existing    string `json:"existing,omitempty"`     // what happens to rows in the target: keep (default), replace, or stop the job
	Follow      bool   `json:"follow,omitempty"`       // copy changes afterwards
	Scheduled   bool   `json:"scheduled,omitempty"`    // the job runs repeatedly
	Encoding    string `json:"encoding,omitempty"`     // of a source file; default: detected
	MaxRejected int    `json:"max_rejected,omitempty"` // rows that the job may reject, all of which it keeps; default: none
	Delimiter   string `json:"delimiter,omitempty"`    // between the fields of a source file; default: detected
	// TableNames is the pattern of the tables' names in the target, such as crm_${table_name}. Default: ${table_name}.
	TableNames string `json:"table_names,omitempty"`
	// SchemaChanges is apply, ask or ignore. A new job that follows changes or is scheduled asks by default. In an edited job,
	// the empty value means that the file has no policy.
	SchemaChanges string `json:"schema_changes,omitempty"`
	// Columns has the choices for some of Tables. For an uploaded file, the name of its only entry does not matter.
	Columns map[string]TableChoice `json:"columns,omitempty"`
	// Compatible leaves out env.types and env.schema-changes, for a cluster with a node that does not know these options.
	Compatible bool `json:"-"`
}

// Uploaded returns the place of an uploaded file, or false for another path.
func Uploaded(path string, job plugin.Job) (Endpoint, bool) {
	p := Local(path)
	p.readUpload = job.ReadUpload
	return p, strings.HasPrefix(path, plugin.UploadPrefix) && !strings.ContainsAny(path, "*?")
}

func (g Guided) env() (env []*conf.Field) {
	if !g.Compatible {
		env = append(env, conf.Entry(TypesKey, NativeTypes))
	}
	if !g.Compatible && (g.Follow || g.Scheduled) {
		env = append(env, conf.Entry(schemachange.Key, string(schemachange.Ask)))
	}
	if g.MaxRejected != 0 {
		env = append(env, conf.Entry("dirty.max-count", g.MaxRejected), conf.Entry("dirty.keep-all", true))
	}
	return env
}

// Text returns the job file, which has no secrets. from and to are the NamedPlaces of the connections. It may read a sample.
func (g Guided) Text(ctx context.Context, from, to Endpoint) (string, error) {
	switch {
	case len(g.Tables) == 0 && from.readUpload == nil:
		return "", errors.New("choose at least one table")
	case !slices.Contains([]string{"", "keep", "replace", "stop"}, g.Existing):
		return "", errors.New("existing: expected keep, replace or stop")
	case to.hasFiles() && path.Clean("/"+g.Within) == "/":
		return "", errors.New("name a folder in the target")
	case g.Existing == "stop" && Choices{ByTable: g.Columns}.hasCursors():
		return "", errors.New("an incremental copy adds rows to those of its earlier runs, so it must keep existing rows")
	case g.Existing == "stop" && !to.hasSaveModes():
		return "", fmt.Errorf("a %s target cannot be checked for existing rows", to.Scheme.Plugin)
	case g.Existing == "stop":
		to.Settings = []*conf.Field{conf.Entry("data_save_mode", "ERROR_WHEN_DATA_EXISTS")}
	}
	if to.hasFiles() {
		to.Path = path.Clean("/"+g.Within) + "/"
	}
	if g.Encoding != "" {
		from.Settings = append(from.Settings, conf.Entry("encoding", g.Encoding))
	}
	write := g.oneTable
	copiesOne := to.Scheme.Ungrouped && len(g.Tables) == 1 && !g.Follow
	if from.IsDatabase() && to.TakesTables() && !copiesOne {
		write = g.database
	}
	text, err := write(ctx, from, to)
	if err != nil {
		return "", err
	}
	return WithConnections(text, from, to)
}

func (p Endpoint) hasSaveModes() bool {
	spec := plugin.FindSpec("sink", p.Scheme.Plugin)
	return spec != nil && spec.Find("data_save_mode") != nil
}

func (g Guided) database(ctx context.Context, from, to Endpoint) ([]byte, error) {
	d := Database{
		Name:        g.Name,
		From:        from,
		To:          to,
		Names:       g.Tables,
		Replace:     g.Existing == "replace",
		Constraints: true,
		Follow:      g.Follow,
		Format:      g.Format,
		Env:         g.env(),
	}
	if g.Follow && !d.Replace {
		d.Env = append(d.Env, conf.Entry("mirror", false)) // it would delete the rows that the source lacks
	}
	switch {
	case to.hasFiles() && g.Existing != "stop" && !d.Replace:
		d.To.Settings = []*conf.Field{conf.Entry("data_save_mode", "APPEND_DATA")}
	case to.Scheme.Ungrouped:
		d.Within = g.Within
	case d.keepsSchemas() && g.Within != "":
		d.To.Settings = append(d.To.Settings, conf.Entry("table", g.Within+".${table_name}"))
	case to.IsDatabase() && from.Same(ctx, to):
		return nil, errors.New("the source and the target are the same database; choose another target or schema")
	}
	if _, err := d.Choose(ctx, Choices{ByTable: g.Columns}); err != nil {
		return nil, err
	}
	if _, err := d.Check(ctx); err != nil {
		return nil, err
	}
	return d.Text()
}

func (g Guided) oneTable(ctx context.Context, from, to Endpoint) ([]byte, error) {
	for name := range g.Columns {
		if len(g.Columns) > 1 || from.readUpload == nil && !slices.Contains(g.Tables, name) {
			return nil, fmt.Errorf("columns: table %s is not the one that is copied", name)
		}
	}
	switch {
	case len(g.Tables) > 1:
		return nil, errors.New("a job between these systems copies one table; choose one")
	case g.Follow:
		return nil, errors.New("change data capture requires a database as both source and target")
	case from.readUpload != nil:
	case from.hasFiles():
		from.Path = path.Clean("/" + g.Tables[0])
	default:
		from.Table = g.Tables[0]
	}
	if !to.hasFiles() {
		to.Table = g.Within
	}
	request := plugin.WriteRequest{Replace: g.Existing == "replace", Format: g.Format}
	c := Copy{Name: g.Name, From: from, To: to, Env: g.env(), WriteRequest: request, Choices: Choices{ByTable: g.Columns}}
	j, err := c.Print(ctx)
	if err != nil {
		return nil, err
	}
	return j.Text, nil
}
