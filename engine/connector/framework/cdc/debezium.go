package cdc

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/format/changelog"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// debeziumJSON is the format in which each row is a record of Debezium.
const debeziumJSON = "compatible_debezium_json"

// DebeziumOptions are the fields of the option debezium that all connectors have.
var DebeziumOptions = slices.Concat([]option.Option{
	{Key: "column.exclude.list", Doc: "Regular expressions for columns that are not copied, separated by commas. They match `database.table.column`, in PostgreSQL `schema.table.column`. A target that has such a column keeps it.", Example: `shop\\.customers\\.password`},
	{Key: "column.include.list", Doc: "Regular expressions for the only columns to copy. Key columns are always copied.", Example: `shop\\.customers\\.(id|name)`},
	{Key: messageKeys, Since: "0.6.0", Doc: "Key columns of tables. They must be the primary key, or the `primaryKeys` in `table-names-config`.", Example: "shop.orders:id"},
	{Key: "skipped.operations", Doc: "`t` is the same as `bulk-changes = ignore` for TRUNCATE. Use the FilterRowKind transform in place of `c`, `u` and `d`.", Example: "t"},
	{Key: "database.server.name", Aliases: []string{"topic.prefix"}, AnyName: true, Doc: "With `format = compatible_debezium_json`: the prefix of topic names.", Example: "shop"},
	{Key: "key.converter.schemas.enable", Type: option.Bool, Default: true, Doc: "With `format = compatible_debezium_json`: whether keys have a schema and payload envelope."},
	{Key: "value.converter.schemas.enable", Type: option.Bool, Default: true, Doc: "With `format = compatible_debezium_json`: whether values have a schema and payload envelope."},
	{Key: "tombstones.on.delete", Type: option.Bool, Default: false, Doc: "With `format = compatible_debezium_json`: whether a tombstone follows each delete."},
	{Key: "decimal.handling.mode", Type: option.Enum, Choices: []string{"precise", "double", "string"}, Default: "precise", Doc: "With `format = compatible_debezium_json`: the type of decimals. `precise` writes them as JSON numbers with all digits."},
},
	option.WithoutEffect("", "it tunes Debezium, which is not used.", "max.queue.size", "max.queue.size.in.bytes", "max.batch.size", "poll.interval.ms",
		"snapshot.fetch.size", "snapshot.max.threads", "snapshot.locking.mode", "snapshot.lock.timeout.ms", "connect.timeout.ms", "connect.keep.alive.*",
		"database.history.*", "schema.history.internal.*", "heartbeat.action.query"),
	option.WithoutEffect("", "a change that cannot be read is never skipped.", "event.processing.failure.handling.mode",
		"event.deserialization.failure.handling.mode", "inconsistent.schema.handling.mode"),
	// See unsupportedOptions.
	option.WithoutEffect("", "a value that would change the rows is refused.", "snapshot.mode", "time.precision.mode", "binary.handling.mode",
		"hstore.handling.mode", "interval.handling.mode", "money.fraction.digits", "skip.messages.without.change"),
)

// Unsupported is the option.Spec.Unsupported of the connectors that have Options.
var Unsupported = slices.Concat(
	schemaChangeKinds,
	option.Lacks("the columns come from the database; change them in a transform", "schema"),
	option.Lacks("ask for TLS in base-url", "debezium.database.ssl.mode=disabled", "debezium.database.sslmode=disable"),
	option.Lacks("stop the job with seikan jobs stop", "stop.timestamp"),
)

var schemaChangeKinds = []option.Unsupported{
	{Key: "schema-changes.include", Instead: allKinds},
	{Key: "schema-changes.exclude", Instead: allKinds},
}

const (
	allKinds   = "all kinds of changes are treated alike; to pass none on, set schema-changes.enabled = false"
	nameTheKey = "name the key with primaryKeys in table-names-config"
)

// UnsupportedWith is Unsupported for a connector that has another way to choose the key.
func UnsupportedWith(keyAdvice string) []option.Unsupported {
	return append([]option.Unsupported{{Key: messageKeysPath, Instead: keyAdvice}}, schemaChangeKinds...)
}

// unsupported is an option of Debezium or SeaTunnel that changes rows, and that no connector has.
type unsupported struct {
	key      *lazyregexp.Regexp
	harmless []string // values
	instead  string
	records  bool // it only changes the format compatible_debezium_json
}

var unsupportedOptions = []unsupported{
	{key: lazyregexp.New(`^debezium\.(database|schema|table)\.(include\.list|exclude\.list|whitelist|blacklist)$`), instead: "choose the tables with table-names or table-pattern"},
	{key: lazyregexp.New(`^debezium\.column\.(whitelist|blacklist)$`), instead: "use column.include.list or column.exclude.list"},
	{key: lazyregexp.New(`^debezium\.column\.(mask|truncate)\.`), instead: "leave the columns out with column.exclude.list, or change them in a transform"},
	{key: lazyregexp.New(`^debezium\.snapshot\.mode$`), harmless: []string{"initial", "when_needed", "exported"}, instead: "use startup.mode and stop.mode"},
	{key: lazyregexp.New(`^debezium\.snapshot\.(select\.statement\.overrides|include\.collection\.list)`), instead: "all rows of all tables are copied; filter them in a transform"},
	{key: lazyregexp.New(`^debezium\.(transforms|post\.processors|converters)$`), instead: "use the transforms of the job"},
	{key: lazyregexp.New(`^debezium\.time\.precision\.mode$`), harmless: []string{"adaptive", "adaptive_time_microseconds"}, instead: "times are written as with the default", records: true},
	{key: lazyregexp.New(`^debezium\.binary\.handling\.mode$`), harmless: []string{"bytes", "base64"}, instead: "bytes are written in Base64", records: true},
	{key: lazyregexp.New(`^debezium\.slot\.stream\.params$`), harmless: []string{""}, instead: "the job reads all changes of its tables"},
	{key: lazyregexp.New(`^debezium\.replica\.identity\.autoset\.values$`), harmless: []string{""}, instead: "run ALTER TABLE … REPLICA IDENTITY yourself"},
	{key: lazyregexp.New(`^debezium\.skip\.messages\.without\.change$`), harmless: []string{"false"}, instead: "every update is passed on"},
	{key: lazyregexp.New(`^debezium\.(hstore|interval)\.handling\.mode$`), instead: "such values are written as PostgreSQL prints them", records: true},
	{key: lazyregexp.New(`^debezium\.money\.fraction\.digits$`), harmless: []string{"2"}, instead: "money has two decimal places"},
}

// matches reports whether an option of a block is u, with a value that would change the job's rows.
func (u unsupported) matches(opts *option.Values, key, value string) bool {
	if key == "debezium.snapshot.mode" && opts.String("startup.mode") != "initial" && value != "initial_only" {
		return false // the job takes no snapshot
	}
	if key == "debezium.snapshot.mode" && IsSnapshotOnly(opts) {
		return false // both say the same
	}
	return u.key.MatchString(key) && !slices.Contains(u.harmless, value) && (!u.records || WritesRecords(opts))
}

// checkUnsupported refuses the options that would change rows if they were understood. A job that is already running only gets a warning.
func checkUnsupported(job plugin.Job, opts *option.Values) error {
	problems := opts.FindUnsupported(Unsupported)
	refuse := func(at conf.Pos, key, instead string) {
		problems.Add(conf.Diagnostic{Pos: at, Message: opts.Owner() + " does not support " + key + ", which changes the rows", Help: instead})
	}
	var walk func(prefix string, block *conf.Node)
	walk = func(prefix string, block *conf.Node) {
		for _, f := range block.Fields {
			key := prefix + f.Key
			if f.Value.Kind == conf.Object {
				walk(key+".", f.Value)
				continue
			}
			for _, u := range unsupportedOptions {
				if u.matches(opts, key, strings.ToLower(f.Value.Text)) {
					refuse(f.KeyPos, key, u.instead)
				}
			}
		}
	}
	walk("", opts.Raw())
	isRowOperation := func(op string) bool { return op != "t" && op != "none" }
	if d := opts.Object("debezium"); d != nil && slices.ContainsFunc(skippedOperations(opts), isRowOperation) {
		refuse(d.KeyPos("skipped.operations"), "debezium.skipped.operations", "leave out inserts, updates or deletes with the FilterRowKind transform")
	}
	if !job.Started {
		return problems.Err()
	}
	for _, p := range problems {
		opts.Unfollowed(p)
	}
	return nil
}

func skippedOperations(opts *option.Values) []string {
	if d := opts.Object("debezium"); d != nil {
		return strings.FieldsFunc(d.String("skipped.operations"), func(r rune) bool { return r == ',' || r == ' ' })
	}
	return nil
}

// excludedColumns returns the function that reports whether a column is left out, or nil if none is.
func excludedColumns(opts *option.Values, known *knownOrigins) (func(*record.Schema, string) bool, error) {
	d := opts.Object("debezium")
	if d == nil {
		return nil, nil
	}
	const exclude, include = "column.exclude.list", "column.include.list"
	key := exclude
	switch {
	case d.String(exclude) != "" && d.String(include) != "":
		return nil, d.Problem(include, "", "cannot be combined with %s", exclude)
	case d.String(include) != "":
		key = include
	case d.String(exclude) == "":
		return nil, nil
	}
	var choices []string
	for _, text := range option.SplitCommas(d.String(key)) {
		choices = append(choices, "(?:"+strings.TrimSpace(text)+")")
	}
	pattern, err := regexp.Compile("(?i)^(?:" + strings.Join(choices, "|") + ")$")
	if err != nil {
		return nil, d.Problem(key, "regular expressions, separated by commas", "%v", err)
	}
	excludes := func(o origin) bool {
		matches := pattern.MatchString(shortName(o.Table)+"."+o.Column) || pattern.MatchString(o.Table.String()+"."+o.Column)
		return matches == (key == exclude)
	}
	known.listed = excludes
	return func(t *record.Schema, column string) bool {
		isKey := t.PrimaryKey != nil && slices.Contains(t.PrimaryKey.Columns, column)
		if excludes(origin{t.Path, column}) {
			return key == exclude || !isKey
		}
		from, renamed := known.of(t)[column]
		return renamed && !isKey && excludes(from)
	}, nil
}

// shortName returns the name of a table in the options of Debezium.
func shortName(p record.TablePath) string { return cmp.Or(p.Schema, p.Database) + "." + p.Table }

// checkExcluded warns if column.exclude.list matches no column, because the list may be meant to hide secrets.
func checkExcluded(opts *option.Values, capture Capture) {
	d := opts.Object("debezium")
	losesColumns := func(t *record.Schema) bool { return capture.Visible(t) != t }
	if d == nil || d.String("column.exclude.list") == "" || slices.ContainsFunc(capture.Tables(), losesColumns) {
		return
	}
	p := d.Problem("column.exclude.list", "", "matches no column, so all of them are copied")
	p.Help = `its expressions must match the whole name, such as shop\\.customers\\.password, in PostgreSQL public\\.customers\\.password`
	opts.Unfollowed(p)
}

// WritesRecords reports whether rows become records of Debezium. It also takes the options of a connection form, which lack format.
func WritesRecords(opts *option.Values) bool {
	return opts.Given("format") && opts.String("format") == debeziumJSON
}

// recordsOf returns how the rows become records of Debezium, or nil if they stay as they are.
func recordsOf(opts *option.Values, tables []*record.Schema) *changelog.Records {
	if !WritesRecords(opts) {
		return nil
	}
	r := &changelog.Records{Connector: "mysql", Prefix: "mysql_binlog_source", KeySchema: true, ValueSchema: true}
	if len(tables) > 0 && tables[0].Path.Schema != "" {
		r.Connector, r.Prefix = "postgresql", "postgres_cdc_source"
	}
	if d := opts.Object("debezium"); d != nil {
		r.Prefix = cmp.Or(d.String("database.server.name"), r.Prefix)
		r.Decimals = d.String("decimal.handling.mode")
		r.Tombstones = d.Bool("tombstones.on.delete")
		r.KeySchema = d.Bool("key.converter.schemas.enable")
		r.ValueSchema = d.Bool("value.converter.schemas.enable")
	}
	return r
}
