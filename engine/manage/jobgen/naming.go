package jobgen

import (
	"cmp"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

const (
	tableName    = "${table_name}"
	sourceSchema = "${schema_name}."
	// shortName begins the placeholder that has the table's schema unless that is the default one.
	shortName = "${table_short_name:"
)

// namePlaceholder matches the placeholders that stand for the name of a table.
var namePlaceholder = lazyregexp.New(`\$\{table_(full_|flat_|short_|short_flat_)?name(:[^}]*)?\}`)

// naming says what the tables of a Database are called in the target. With the zero naming, they get their usual names, which
// depend on the two systems.
type naming struct {
	schema  string // of all tables
	pattern string // see Guided.TableNames
	form    string // the placeholders that a job file has in place of the usual ones
}

func isOwnPattern(pattern string) bool { return pattern != "" && pattern != tableName }

// parts returns what precedes the pattern, and the placeholder for the table within it.
func (n naming) parts(usual string) (qualifier, placeholder string) {
	placeholder, qualified := strings.CutPrefix(cmp.Or(n.form, usual), sourceSchema)
	switch {
	case n.schema != "" && n.form == "":
		return n.schema + ".", tableName
	case n.schema != "":
		return n.schema + ".", placeholder
	case strings.HasPrefix(placeholder, shortName) && isOwnPattern(n.pattern): // a prefix belongs after the schema
		return sourceSchema, tableName
	case qualified:
		return sourceSchema, placeholder
	}
	return "", placeholder
}

// apply returns the name of the tables, with placeholders.
func (n naming) apply(usual string) string {
	qualifier, placeholder := n.parts(usual)
	return qualifier + strings.ReplaceAll(cmp.Or(n.pattern, tableName), tableName, placeholder)
}

// schemaOf returns the schema of a table in the target and a dot, or "".
func (n naming) schemaOf(usual string, table record.TablePath) string {
	qualifier, placeholder := n.parts(usual)
	hasSourceSchema := qualifier == sourceSchema ||
		(qualifier == "" && strings.HasPrefix(placeholder, shortName) && placeholder != shortName+table.Schema+"}")
	switch {
	case !hasSourceSchema:
		return qualifier
	case table.Schema == "":
		return ""
	}
	return table.Schema + "."
}

// targetKey returns the option of the sink that names its table, topic or folder, or "".
func (p Endpoint) targetKey() string {
	if spec := plugin.FindSpec("sink", p.Scheme.Plugin); spec != nil {
		return plugin.TargetKey(spec)
	}
	return ""
}

// addOwnTargets adds the targets of the tables that have a name of their own to the options of a sink.
func (d Database) addOwnTargets(sink *conf.Node, target func(path record.TablePath, name string) string) {
	targets := conf.ObjectOf()
	for _, t := range d.chosen {
		if t.Target != "" {
			path := d.pathInJob(t.Path)
			targets.Fields = append(targets.Fields, conf.Entry(path.String(), target(path, t.Target)))
		}
	}
	if targets.Fields != nil {
		sink.Put(plugin.TableTargets, targets)
	}
}

// pathOf returns the path that a plain copy gives to one of Names.
func (d Database) pathOf(name string) record.TablePath {
	if d.From.Scheme.ReadTables != nil {
		if database := cmp.Or(textOf(d.From.Options, "database"), databaseInURI(textOf(d.From.Options, "uri"))); database != "" {
			return record.TablePath{Database: database, Table: name}
		}
		database, table, _ := strings.Cut(name, ".")
		return record.TablePath{Database: database, Table: table}
	}
	hasSchemas := d.From.URL != "" && !strings.HasPrefix(d.From.URL, sqlite) && !d.From.isMySQL()
	path, err := record.ParseTablePath(name, hasSchemas)
	if err != nil { // the source reports it
		return record.TablePath{Table: name}
	}
	return path
}

func (p Endpoint) isMySQL() bool {
	server := p.server()
	return server != nil && server.Product.MySQLProtocol()
}

// databaseInURI returns the path of a URI, which may have several hosts.
func databaseInURI(uri string) string {
	address, _, _ := strings.Cut(uri, "?")
	_, address, _ = strings.Cut(address, "://")
	_, database, _ := strings.Cut(address, "/")
	return database
}

// checkTargets fails if the options of a sink give two of Names the same target.
func (d Database) checkTargets(sink *conf.Node) error {
	own := map[string]string{}
	for _, f := range fieldsOf(sink, plugin.TableTargets) {
		own[f.Key] = f.Value.Text
	}
	usual := textOf(sink, d.To.targetKey())
	if !namePlaceholder.MatchString(usual) { // the tables are meant to share a target
		return nil
	}
	writers := map[string]string{}
	for _, name := range d.Names {
		table := &record.Schema{Path: d.pathInJob(d.pathOf(name))}
		block := schemaconf.ResolvePlaceholders(conf.ObjectOf("target", cmp.Or(own[table.Path.String()], usual)), table, nil)
		target := strings.TrimPrefix(textOf(block, "target"), ".")
		if other, taken := writers[target]; taken && other != name {
			return advice.Errorf("tables %s and %s would both be written to %s; give one of them another name", other, name, target)
		}
		writers[target] = name
	}
	return nil
}
