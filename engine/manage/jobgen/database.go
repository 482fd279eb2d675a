package jobgen

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/foundation/advice"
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
	Types           ColumnTypes   // that the user has chosen
	Env             []*conf.Field // options that the user has set
	Constraints     bool          // see create_constraints
	Objects         string        // see create_objects; "" for none
	Privileges      bool          // see copy_privileges
	Follow          bool          // keep the target in sync afterwards
	Keyless         bool          // with Follow, also the tables without a primary key
	Generated       bool          // with Follow, also the generated columns that the log lacks
	GeneratedExcept []string      // the tables to which Generated does not apply
	Grows           bool          // with Follow, the columns of collections follow their documents
	Confirmed       bool          // see plugin.WriteRequest
	Snapshot        bool          // read one snapshot if that takes no lock
	Format          string        // of files; "" for csv
	Within          string        // in an Ungrouped target, the name of the only one of Names, or the prefix of several

	chosen []chosenTable // see Choose
	naming naming        // of the tables in the target
}

const (
	// databaseReaders is the parallelism of a copy to a server. SQLite has one writer at a time, and each writer of files makes its own.
	databaseReaders = 4
	// folderCheckpointMS is how much work a copy to files loses when it is killed. A database keeps its own positions.
	folderCheckpointMS = 10_000
)

// Text returns the job file.
func (d Database) Text() ([]byte, error) {
	root, err := d.tree()
	if err != nil {
		return nil, err
	}
	return conf.Format(root), nil
}

// tree returns the contents of the job file. It connects nowhere.
func (d Database) tree() (*conf.Node, error) {
	for _, p := range []Endpoint{d.From, d.To} {
		if t := p.server(); t != nil && t.Product.MySQLProtocol() && t.Database == "" {
			return nil, errors.New("the MySQL URL names no database; expected mysql://HOST/DATABASE")
		}
	}
	if d.Follow {
		return d.followTree()
	}
	env := conf.ObjectOf("job.name", d.Name, "job.mode", "BATCH")
	sink, err := d.batchSink(env)
	if err != nil {
		return nil, err
	}
	name, source, err := d.tablesSource(false)
	if err != nil {
		return nil, err
	}
	if d.Snapshot && name == "Jdbc" {
		preferSnapshot(source)
	}
	apply(env, d.Env)
	return d.jobFile(env, section("source", name, source), sink), nil
}

// jobFile returns the job from its sections.
func (d Database) jobFile(env *conf.Node, source, sink *conf.Field) *conf.Node {
	sections := []*conf.Field{conf.Entry("env", env), source}
	steps := append(d.Types.steps(), stepsByTable(d.chosen, d.pathInJob)...)
	if len(steps) > 0 {
		sections = append(sections, conf.Entry("transform", &conf.Node{Kind: conf.List, Items: steps}))
	}
	if len(steps) > 1 {
		chain("tables", slices.Concat(source.Value.Items, steps, sink.Value.Items))
	}
	return &conf.Node{Kind: conf.Object, Fields: append(sections, sink)}
}

// batchSink returns the sink section of a copy that does not follow changes, and adds what that sink needs to env.
func (d Database) batchSink(env *conf.Node) (*conf.Field, error) {
	if !d.To.StoresTables() {
		if !d.Replace { // a checkpoint would replace the old files early
			env.Fields = append(env.Fields, conf.Entry("checkpoint.interval", folderCheckpointMS))
		}
		return d.folderSink()
	}
	if !strings.HasPrefix(d.To.URL, sqlite) {
		env.Fields = append(env.Fields, conf.Entry("parallelism", databaseReaders))
	}
	switch {
	case d.From.URL == "":
		return d.databaseSink("${table_name}")
	case d.keepsSchemas():
		return d.databaseSink("${schema_name}.${table_name}")
	}
	return d.databaseSink("${table_flat_name}")
}

// folderSink returns the sink section that writes each table to its own folder.
func (d Database) folderSink() (*conf.Field, error) {
	folder := d.To
	folder.Path = d.folderOf(d.naming.apply("${table_full_name}"))
	block, err := folder.sinkBlock(plugin.WriteRequest{Replace: d.Replace, Evolve: d.Evolve, Format: d.Format})
	if err != nil {
		return nil, err
	}
	block.Fields = append(block.Fields, conf.Entry("create_empty_file_when_no_data", true))
	if !d.Replace && !d.To.sets("data_save_mode") {
		block.Put("data_save_mode", "ERROR_WHEN_DATA_EXISTS")
	}
	d.addOwnTargets(block, func(_ record.TablePath, name string) string { return d.folderOf(name) })
	return section("sink", d.To.Scheme.Plugin, block), nil
}

func (d Database) folderOf(table string) string { return filepath.Join(d.To.Path, table) + "/" }

var wildcards = strings.NewReplacer(`\*`, ".*", `\?`, ".")

// expression returns the regular expression of a pattern.
func expression(pattern string) string { return wildcards.Replace(regexp.QuoteMeta(pattern)) }

// tablesSource returns the source that reads the tables, and its options. follow is only for a scheme with ReadTables.
func (d Database) tablesSource(follow bool) (name string, block *conf.Node, err error) {
	if d.From.Scheme.ReadTables == nil && !d.From.HasChangeTopics() {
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
	if d.From.HasChangeTopics() {
		return d.From.Scheme.Plugin, d.topicsSource(r.Include, r.Exclude), nil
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
	all := conf.ObjectOf("table_path", ".*", "use_regex", true)
	if tables.Items == nil {
		tables.Items = append(tables.Items, all)
	}
	if tables.Items = d.withReadOptions(tables.Items); slices.Equal(tables.Items, []*conf.Node{all}) {
		block.Fields = append(block.Fields, all.Fields...)
	} else {
		block.Fields = append(block.Fields, conf.Entry("table_list", tables))
	}
	if d.Exclude != nil {
		block.Fields = append(block.Fields, conf.Entry("exclude_tables", excluded))
	}
	block.Fields = append(block.Fields, conf.Entry("resume_without_key", true))
	return d.From.block(block)
}

// createsConstraints is false if the sink would refuse that option for one of the databases. It then warns of what it leaves out.
func (d Database) createsConstraints() bool {
	return d.Constraints && d.From.URL != "" && d.From.hasDefinitions() && d.To.hasDefinitions()
}

// hasDefinitions is false for a database whose dialect cannot read and create constraints.
func (p Endpoint) hasDefinitions() bool {
	if connection.UsesBridge(p.URL) {
		return false
	}
	server := p.server()
	if server == nil {
		return true
	}
	chosen := *server
	for _, block := range []*conf.Node{p.Options, {Kind: conf.Object, Fields: p.Settings}} {
		if mode := cmp.Or(textOf(block, "compatible_mode"), textOf(block, "dialect")); mode != "" {
			chosen.Product, _ = server.Product.Mode(mode) // the job reports an invalid one
		}
	}
	return connection.ServerDialect(&chosen).Abilities().Native != nil
}

// keepsSchemas reports whether the target has schemas within a database.
func (d Database) keepsSchemas() bool {
	t := d.To.server()
	return t != nil && !connection.UsesBridge(d.To.URL) && !t.Product.MySQLProtocol()
}

// targetName applies Within, or the prefix of topics, to the name of a table.
func (d Database) targetName(table string) string {
	switch {
	case d.To.HasChangeTopics() && d.To.Table != "":
		return d.To.Table + "." + table
	case d.Within == "":
		return table
	case len(d.Names) == 1:
		return d.Within
	}
	return d.Within + "_" + table
}

// databaseSink returns the sink section for tables whose usual name has some placeholders.
func (d Database) databaseSink(usual string) (*conf.Field, error) {
	table := d.naming.apply(usual)
	if d.To.URL == "" {
		r := plugin.WriteRequest{Table: d.targetName(table), Replace: d.Replace, Evolve: d.Evolve, Repeatable: true}
		r.Mirror, r.Confirmed = d.mirrors(), d.Confirmed
		r.Native = isNative(d.Env)
		if d.To.HasChangeTopics() {
			r.Changes = true
			r.Format = d.Format
		}
		block, err := d.To.sinkBlock(r)
		if err != nil {
			return nil, err
		}
		d.addOwnTargets(block, func(_ record.TablePath, name string) string {
			return strings.Replace(textOf(block, d.To.targetKey()), r.Table, name, 1) // Redis appends the key
		})
		return section("sink", d.To.Scheme.Plugin, block), nil
	}
	mode := "UPSERT_DATA"
	if d.Replace {
		mode = "DROP_DATA"
	}
	block := conf.ObjectOf("generate_sink_sql", true, "table", table, "create_constraints", d.createsConstraints(), "data_save_mode", mode)
	if d.Objects != "" && d.createsConstraints() {
		block.Put(ObjectsKey, d.Objects)
	}
	if d.Privileges {
		block.Put(PrivilegesKey, true)
	}
	if d.Evolve {
		block.Put("evolve_schema", true)
	}
	d.addOwnTargets(block, func(path record.TablePath, name string) string { return d.naming.schemaOf(usual, path) + name })
	return section("sink", "Jdbc", d.To.block(block)), nil
}

// Check fails if two tables may get one name in the target, or if the name of one cannot be that of a folder within it.
func (d Database) Check(ctx context.Context) error {
	if d.From.HasChangeTopics() { // the source checks the names, and may need its checkpoint to know the tables
		return nil
	}
	// With create_constraints, the sink keeps the names apart.
	namesStayApart := d.From.URL != "" && d.To.URL != "" && (d.createsConstraints() || d.keepsSchemas())
	// Change data capture would pass over a pattern that matches nothing.
	mustCheckPatterns := d.Follow && len(d.Tables) > 1
	if namesStayApart && !mustCheckPatterns {
		return nil
	}
	reader, block, err := d.tablesSource(false)
	if err != nil {
		return err
	}
	factory, _ := plugin.FindSource(reader)
	opts, problems := factory.Spec.Parse(block)
	if problems.Err() != nil {
		return nil // the job reports them
	}
	source, err := factory.New(ctx, unlogged, opts)
	if err != nil || namesStayApart {
		return err
	}
	if err := d.checkPatterns(source.Tables()); err != nil {
		return err
	}
	return d.checkNames(source.Tables())
}

// checkPatterns fails if a pattern matches no table.
func (d Database) checkPatterns(tables []*record.Schema) error {
	if d.From.URL != "" { // Jdbc reports it itself
		return nil
	}
	for _, pattern := range d.Tables {
		whole := regexp.MustCompile("^" + expression(pattern) + "$")
		if !slices.ContainsFunc(tables, func(t *record.Schema) bool { return whole.MatchString(t.Path.Table) }) {
			return advice.Errorf("no table matches %s", pattern)
		}
	}
	return nil
}

// checkNames fails unless each table gets a valid name of its own in the target.
func (d Database) checkNames(tables []*record.Schema) error {
	seen := map[string]string{}
	for _, t := range tables {
		name := t.Table()
		if d.To.StoresTables() {
			name = strings.ToLower(strings.TrimPrefix(t.Path.Schema+"_"+t.Path.Table, "_"))
		} else if !isFolderName(t.Path) {
			return withFlags(advice.Errorf("table %q cannot be used as a folder name", t.Table()),
				"skip it with --exclude, and copy it to a file")
		}
		if other, taken := seen[name]; taken {
			return advice.Errorf("tables %s and %s would both be written to %s; exclude one of them, and copy it under another name",
				other, t.Table(), name)
		}
		seen[name] = t.Table()
	}
	return nil
}

func isFolderName(table record.TablePath) bool {
	name := table.String()
	return !strings.ContainsAny(name, `/\`) && !strings.Contains(name, "${") && strings.Trim(name, ".") != ""
}
