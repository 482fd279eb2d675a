package jobgen

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Database copies the tables of a database to another one, or to a folder with a folder for each.
type Database struct {
	Name     string
	From, To Endpoint
	// Tables and Exclude are patterns with * and ? for the names of tables, with or without their schema. No Tables means all.
	Tables, Exclude []string
	Names           []string      // of the tables, instead of patterns
	Replace         bool          // delete what the target has of these tables
	Evolve          bool          // see evolve_schema
	Env             []*conf.Field // options that the user has set
	Constraints     bool          // see create_constraints
	Follow          bool          // keep the target in sync afterwards
	Snapshot        bool          // read one snapshot if that takes no lock
	Format          string        // of files; "" for csv
}

// IsDatabase reports whether the place is a database without one of its tables.
func (p Endpoint) IsDatabase() bool {
	return (p.URL != "" || p.Scheme.ReadTables != nil) && p.Table == "" && !p.sets("query")
}

// StoresTables reports whether the place is a database or a warehouse, without one of its tables.
func (p Endpoint) StoresTables() bool { return p.IsDatabase() || p.Scheme.ManyTables && p.Table == "" }

// TakesTables reports whether the place is a database or a folder, which can have several tables.
func (p Endpoint) TakesTables() bool {
	k, err := kindOf(p.Path, "")
	return p.StoresTables() || p.Path != "" && err == nil && k.extension == ""
}

// Absolute returns the path or the URL of a place, which does not depend on the working directory.
func (p Endpoint) Absolute() string {
	prefix, path := "", p.Path
	if file, ok := strings.CutPrefix(p.URL, sqlite); ok {
		prefix, path = sqlite, file
	} else if p.URL != "" {
		return p.URL
	} else if !p.hasFiles() {
		return p.Scheme.Plugin + ":" + p.address()
	} else if !p.IsLocal() {
		return p.Scheme.Names[0] + ":" + p.Options.Fields[0].Value.Text + p.Path
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	return prefix + path
}

// address joins the options of the connection that are not secret.
func (p Endpoint) address() string {
	var parts []string
	for _, f := range p.Options.Fields {
		if o := plugin.FindSpec("sink", p.Scheme.Plugin).Find(f.Key); o != nil && !o.Sensitive {
			parts = append(parts, strings.Trim(string(conf.JSON(f.Value)), "[]\" \n"))
		}
	}
	return strings.Join(parts, "/")
}

// Same reports whether two places are one database, as far as their files or addresses tell.
func (p Endpoint) Same(ctx context.Context, other Endpoint) bool {
	if p.URL == "" {
		return p.Absolute() == other.Absolute()
	}
	a, isServer, _ := jdbcurl.Parse(p.URL, nil)
	b, both, _ := jdbcurl.Parse(other.URL, nil)
	if !isServer || !both || a == nil || b == nil {
		file := func(p Endpoint) os.FileInfo {
			path, _, _ := strings.Cut(strings.TrimPrefix(p.URL, sqlite), "?")
			info, _ := os.Stat(path)
			return info
		}
		return os.SameFile(file(p), file(other))
	}
	if a.Database != b.Database || !slices.Equal(a.Schemas, b.Schemas) || a.Hosts[0].Port != b.Hosts[0].Port {
		return false
	}
	here, _ := net.DefaultResolver.LookupHost(ctx, a.Hosts[0].Name) // the job reports an unknown host
	there, _ := net.DefaultResolver.LookupHost(ctx, b.Hosts[0].Name)
	return slices.ContainsFunc(here, func(address string) bool { return slices.Contains(there, address) })
}

const (
	// databaseReaders is the parallelism of a copy to a server. SQLite has one writer at a time, and each writer of files makes its own.
	databaseReaders = 4
	// folderCheckpointMS is how much work a copy to files loses when it is killed. A database keeps its own positions.
	folderCheckpointMS = 10_000
)

// Text returns the job file.
func (d Database) Text() ([]byte, error) {
	for _, p := range []Endpoint{d.From, d.To} {
		if t, isServer, _ := jdbcurl.Parse(p.URL, nil); isServer && t != nil && t.Product.MySQLProtocol() && t.Database == "" {
			return nil, errors.New("the MySQL URL names no database; expected mysql://HOST/DATABASE")
		}
	}
	if d.Follow {
		return d.followText()
	}
	env := conf.ObjectOf("job.name", d.Name, "job.mode", "BATCH")
	var sink *conf.Field
	if d.To.StoresTables() {
		table := "${table_flat_name}"
		if d.From.URL == "" {
			table = "${table_name}"
		} else if d.keepsSchemas() {
			table = "${schema_name}.${table_name}"
		}
		var err error
		if sink, err = d.databaseSink(table); err != nil {
			return nil, err
		}
		if !strings.HasPrefix(d.To.URL, sqlite) {
			env.Fields = append(env.Fields, conf.Entry("parallelism", databaseReaders))
		}
	} else {
		folder := d.To
		folder.Path = filepath.Join(d.To.Path, "${table_full_name}") + "/"
		block, err := folder.sinkBlock(plugin.WriteRequest{Replace: d.Replace, Evolve: d.Evolve, Format: d.Format})
		if err != nil {
			return nil, err
		}
		sink = section("sink", d.To.Scheme.Plugin, block)
		block.Fields = append(block.Fields, conf.Entry("create_empty_file_when_no_data", true))
		if !d.Replace { // a checkpoint would replace the old files early
			if !d.To.sets("data_save_mode") {
				block.Put("data_save_mode", "ERROR_WHEN_DATA_EXISTS")
			}
			env.Fields = append(env.Fields, conf.Entry("checkpoint.interval", folderCheckpointMS))
		}
	}
	name, source, err := d.tablesSource(false)
	if err != nil {
		return nil, err
	}
	if d.Snapshot && name == "Jdbc" {
		preferSnapshot(source)
	}
	apply(env, d.Env)
	return conf.Format(&conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("env", env), section("source", name, source), sink}}), nil
}

var wildcards = strings.NewReplacer(`\*`, ".*", `\?`, ".")

// expression returns the regular expression of a pattern.
func expression(pattern string) string { return wildcards.Replace(regexp.QuoteMeta(pattern)) }

// tablesSource returns the source that reads the tables, and its options. follow is only for a scheme with ReadTables.
func (d Database) tablesSource(follow bool) (name string, block *conf.Node, err error) {
	if d.From.Scheme.ReadTables == nil {
		return "Jdbc", d.source(), nil
	}
	r := plugin.ReadRequest{Connection: d.From.Options, Listed: d.Names != nil, Follow: follow}
	for _, pattern := range d.Tables {
		r.Include = append(r.Include, expression(pattern))
	}
	for _, name := range d.Names {
		r.Include = append(r.Include, regexp.QuoteMeta(name))
	}
	for _, pattern := range d.Exclude {
		r.Exclude = append(r.Exclude, expression(pattern))
	}
	if r.Include == nil {
		r.Include = []string{".*"}
	}
	if name, block, err = d.From.Scheme.ReadTables(r); err != nil {
		return "", nil, err
	}
	return name, d.From.block(block), nil
}

func (d Database) source() *conf.Node {
	block := conf.ObjectOf()
	tables := &conf.Node{Kind: conf.List}
	excluded := &conf.Node{Kind: conf.List}
	for _, pattern := range d.Tables {
		tables.Items = append(tables.Items, conf.ObjectOf("table_path", expression(pattern), "use_regex", true))
	}
	for _, pattern := range d.Exclude {
		excluded.Items = append(excluded.Items, conf.TextAt(conf.Pos{}, expression(pattern)))
	}
	for _, name := range d.Names {
		tables.Items = append(tables.Items, conf.ObjectOf("table_path", name))
	}
	if tables.Items == nil {
		block.Fields = append(block.Fields, conf.ObjectOf("table_path", ".*", "use_regex", true).Fields...)
	} else {
		block.Fields = append(block.Fields, conf.Entry("table_list", tables))
	}
	if d.Exclude != nil {
		block.Fields = append(block.Fields, conf.Entry("exclude_tables", excluded))
	}
	block.Fields = append(block.Fields, conf.Entry("resume_without_key", true))
	return d.From.block(block)
}

// createsConstraints is false where JDBC's metadata is all that is known of a database. The sink then warns of what it leaves out.
func (d Database) createsConstraints() bool {
	return d.Constraints && d.From.URL != "" && !connection.UsesBridge(d.From.URL) && !connection.UsesBridge(d.To.URL)
}

// keepsSchemas reports whether the target has schemas within a database.
func (d Database) keepsSchemas() bool {
	t, isServer, _ := jdbcurl.Parse(d.To.URL, nil)
	return isServer && t != nil && !connection.UsesBridge(d.To.URL) && !t.Product.MySQLProtocol()
}

func (d Database) databaseSink(table string) (*conf.Field, error) {
	if d.To.URL == "" {
		block, err := d.To.sinkBlock(plugin.WriteRequest{Table: table, Replace: d.Replace, Evolve: d.Evolve, Repeatable: true})
		if err != nil {
			return nil, err
		}
		return section("sink", d.To.Scheme.Plugin, block), nil
	}
	mode := "UPSERT_DATA"
	if d.Replace {
		mode = "DROP_DATA"
	}
	block := conf.ObjectOf("generate_sink_sql", true, "table", table, "create_constraints", d.createsConstraints(), "data_save_mode", mode)
	if d.Evolve {
		block.Put("evolve_schema", true)
	}
	return section("sink", "Jdbc", d.To.block(block)), nil
}

// Check fails if two tables may get one name in the target, or if the name of one cannot be that of a folder within it. It warns of columns
// that text files cannot hold exactly.
func (d Database) Check(ctx context.Context) (warnings []string, _ error) {
	apart := d.From.URL != "" && d.To.URL != "" && (d.createsConstraints() || d.keepsSchemas()) // with create_constraints, the sink keeps them apart
	if apart && !(d.Follow && len(d.Tables) > 1) {                                              // change data capture would pass over a pattern that matches nothing
		return nil, nil
	}
	reader, block, err := d.tablesSource(false)
	if err != nil {
		return nil, err
	}
	factory, _ := plugin.FindSource(reader)
	opts, problems := factory.Spec.Parse(block)
	if problems.Err() != nil {
		return nil, nil // the job reports them
	}
	source, err := factory.New(ctx, unlogged, opts)
	if err != nil || apart {
		return nil, err
	}
	for _, pattern := range d.Tables {
		matches := regexp.MustCompile("^" + expression(pattern) + "$").MatchString
		if d.From.URL == "" && !slices.ContainsFunc(source.Tables(), func(t *record.Schema) bool { return matches(t.Path.Table) }) { // Jdbc reports it itself
			return nil, fmt.Errorf("no table matches %s", pattern)
		}
	}
	seen := map[string]string{}
	for _, t := range source.Tables() {
		name := t.Table()
		if d.To.StoresTables() {
			name = strings.ToLower(strings.TrimPrefix(t.Path.Schema+"_"+t.Path.Table, "_"))
		} else if !isFolderName(t.Path) {
			return nil, fmt.Errorf("table %q cannot be used as a folder name; skip it with --exclude, and copy it to a file", t.Table())
		}
		if other, taken := seen[name]; taken {
			return nil, fmt.Errorf("tables %s and %s would both be written to %s; exclude one of them, and copy it under another name", other, t.Table(), name)
		}
		seen[name] = t.Table()
		for _, c := range t.Columns {
			if d.To.hasFiles() && !slices.Contains([]string{"parquet", "orc", "json"}, d.Format) && c.Type.Kind == record.Bytes {
				warnings = append(warnings, fmt.Sprintf("table %s, column %s: these files cannot hold every %s exactly; --format parquet can", t.Table(), c.Name, c.Type))
			}
		}
	}
	return warnings, nil
}

func isFolderName(table record.TablePath) bool {
	name := table.String()
	return !strings.ContainsAny(name, `/\`) && !strings.Contains(name, "${") && strings.Trim(name, ".") != ""
}
