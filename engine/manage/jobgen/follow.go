package jobgen

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

var errFollowToFolder = advice.New("--follow keeps a database in sync, and the target is a folder").
	For(advice.Console, "change data capture keeps a database in sync, and the target is a folder")

// followed returns the server of a copy that follows changes.
func (d Database) followed() (*jdbcurl.Target, error) {
	t, isServer, err := jdbcurl.Parse(d.From.URL, nil)
	switch {
	case err != nil:
		return nil, err
	case !isServer || t == nil || (t.Product != jdbcurl.PostgreSQL && !t.Product.MySQLProtocol()):
		return nil, advice.New("--follow reads the log of PostgreSQL, MySQL, MariaDB or MongoDB; the source is none of them").
			For(advice.Console, "change data capture reads the log of PostgreSQL, MySQL, MariaDB or MongoDB; the source is none of them")
	case !d.To.StoresTables():
		return nil, errFollowToFolder
	case d.From.Options.Get("properties") != nil:
		return nil, advice.New("--follow cannot use the properties of a connection; put them into its URL").
			For(advice.Console, "change data capture cannot use the properties of a connection; put them into its URL")
	case t.Database == "" || (t.User == "" && d.From.Options.Get("user") == nil):
		return nil, advice.New("--follow needs the user and the database in the URL of the source, as in postgresql://USER@HOST/DATABASE").
			For(advice.Console, "change data capture needs the user and the database in the URL of the source, as in postgresql://USER@HOST/DATABASE")
	}
	return t, nil
}

// Slot returns the name of the replication slot and the publication of a copy that follows PostgreSQL, or else "".
func (d Database) Slot() string {
	if t, err := d.followed(); err != nil || t.Product != jdbcurl.PostgreSQL {
		return ""
	}
	return fmt.Sprintf("%s%.6x", plugin.GeneratedSlotPrefix, sha256.Sum256([]byte(d.Name)))
}

// followTree is tree for a copy that follows changes. Its tables, and their names in the target, are those of a plain copy.
func (d Database) followTree() (*conf.Node, error) {
	if d.From.HasChangeTopics() {
		return d.topicsTree()
	}
	if d.From.Scheme.ReadTables != nil {
		if !d.To.StoresTables() {
			return nil, errFollowToFolder
		}
		plugin, source, err := d.tablesSource(true)
		if err != nil {
			return nil, err
		}
		if d.Grows && !hasKey(d.Env, schemachange.Key) && source.Get(evolvesKey) == nil {
			source.Put(evolvesKey, true)
		}
		return d.followJob(plugin, source, "${table_name}")
	}
	t, err := d.followed()
	if err != nil {
		return nil, err
	}
	plugin := "MySQL-CDC"
	schema := defaultSchema(t)
	prefix := regexp.QuoteMeta(t.Database + ".")
	if t.Product == jdbcurl.PostgreSQL {
		plugin = "Postgres-CDC"
		prefix += "(" + regexp.QuoteMeta(schema+".") + ")?"
	}
	tables, excluded := d.followPatterns(prefix)
	source := conf.ObjectOf(
		"base-url", d.From.URL,
		"username", t.User,
		"password", t.Password,
		"table-pattern", tables,
		"table-exclude-pattern", excluded,
		evolvesKey, true,
	)
	if slices.ContainsFunc(d.Env, func(f *conf.Field) bool { return f.Key == schemachange.Key }) {
		source.Remove(evolvesKey)
	}
	if d.Names != nil {
		source.Remove("table-pattern")
		source.Remove("table-exclude-pattern")
		source.Put("table-names", d.Names)
	}
	for from, to := range map[string]string{"user": "username", "password": "password"} { // of a named connection
		if f := d.From.Options.Get(from); f != nil {
			source.Put(to, f.Value)
		}
	}
	apply(source, tunnelOptions(d.From.Options.Fields))
	if d.Keyless {
		source.Put(keylessKey, conf.TextAt(conf.Pos{}, "follow"))
	}
	if d.copiesGenerated() {
		source.Put(GeneratedKey, conf.TextAt(conf.Pos{}, copyGenerated))
	}
	if d.copiesGenerated() && d.GeneratedExcept != nil {
		source.Put(GeneratedExceptKey, d.GeneratedExcept)
	}
	d.addKeys(source)
	d.From.setPassword(source)
	if d.Slot() != "" {
		source.Fields = append(source.Fields, conf.Entry("slot.name", d.Slot()))
	}
	return d.followJob(plugin, source, d.followedName(schema))
}

// followedName returns the placeholder for the name of a table in the target. schema is the source's defaultSchema.
func (d Database) followedName(schema string) string {
	if d.keepsSchemas() {
		return "${table_short_name:" + schema + "}"
	}
	return "${table_short_flat_name:" + schema + "}"
}

// defaultSchema returns the schema of the tables that a plain copy names without one, or "" for MySQL.
func defaultSchema(t *jdbcurl.Target) string {
	switch {
	case t.Product != jdbcurl.PostgreSQL:
		return ""
	case len(t.Schemas) > 0:
		return t.Schemas[0]
	}
	return "public"
}

// ownTablesPattern matches the tables in which jobs keep their own records.
const ownTablesPattern = ".*(" + dialect.OwnTablesInJobs + ")"

// followPatterns returns the regular expressions of the tables to follow and to skip. prefix matches the database and
// the default schema.
func (d Database) followPatterns(prefix string) (tables, excluded string) {
	// The source matches full names. A pattern may leave out the database and the default schema.
	anyOf := func(patterns []string) string {
		expressions := make([]string, len(patterns))
		for i, pattern := range patterns {
			expressions[i] = expression(pattern)
		}
		return "(" + prefix + ")?(" + strings.Join(expressions, "|") + ")"
	}
	tables = ".*"
	excluded = ownTablesPattern
	if d.Tables != nil {
		tables = anyOf(d.Tables)
	}
	if d.Exclude != nil {
		excluded = anyOf(d.Exclude) + "|" + excluded
	}
	return tables, excluded
}

// mirrors reports whether the copy follows changes, and the user has not turned off env.mirror.
func (d Database) mirrors() bool {
	turnsOff := func(f *conf.Field) bool { return f.Key == "mirror" && !strings.EqualFold(f.Value.Text, "true") }
	return d.Follow && !slices.ContainsFunc(d.Env, turnsOff)
}

// followJob returns the job file that keeps the target's tables, whose name has placeholders, in sync with a source.
func (d Database) followJob(plugin string, source *conf.Node, table string) (*conf.Node, error) {
	env := conf.ObjectOf("job.name", d.Name, "job.mode", "STREAMING", "mirror", true)
	if !strings.HasPrefix(d.To.URL, sqlite) {
		env.Fields = append(env.Fields, conf.Entry("parallelism", databaseReaders))
	}
	sink, err := d.databaseSink(table)
	if err != nil {
		return nil, err
	}
	apply(env, d.Env)
	apply(source, d.From.Settings)
	return d.jobFile(env, section("source", plugin, source), sink), nil
}

// changeSpec returns the options of the source that follows the changes of a place, or nil unless it is Followed.
func (p Endpoint) changeSpec() *option.Spec {
	name := ""
	switch t := p.server(); {
	case !p.Followed:
	case p.Scheme.ReadTables != nil:
		request := plugin.ReadRequest{Connection: p.Options, Include: []string{".*"}, Follow: true}
		name, _, _ = p.Scheme.ReadTables(request) // Text reports the error
	case t != nil && t.Product == jdbcurl.PostgreSQL:
		name = "Postgres-CDC"
	case t != nil && t.Product.MySQLProtocol():
		name = "MySQL-CDC"
	}
	if f, found := plugin.FindSource(name); found {
		return f.Spec
	}
	return nil
}
