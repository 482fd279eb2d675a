package mysql

import (
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
)

const (
	saveSession    = "SET @seikan_mode = @@sql_mode, @seikan_collation = @@collation_connection, @seikan_zone = @@time_zone"
	restoreSession = "SET sql_mode = @seikan_mode, collation_connection = @seikan_collation, time_zone = @seikan_zone"
)

// systemDatabases are on every server.
var systemDatabases = []string{"information_schema", "performance_schema", "mysql", "sys"}

// objectCatalog turns the objects of a database into statements for another one.
type objectCatalog struct {
	database string
	admins   map[string]bool
	position func(table string) int

	relations, routines map[string][]storedObject // by name, in lower case
}

func (c *objectCatalog) add(s storedObject) {
	if c.relations == nil {
		c.relations = map[string][]storedObject{}
		c.routines = map[string][]storedObject{}
	}
	switch name := strings.ToLower(s.name); s.kind {
	case dialect.TableObject, dialect.View, sequenceKind:
		c.relations[name] = append(c.relations[name], s)
	case dialect.Function, dialect.Procedure:
		c.routines[name] = append(c.routines[name], s)
	}
}

func (c *objectCatalog) object(s storedObject) dialect.DatabaseObject {
	o := dialect.DatabaseObject{Kind: s.kind, Name: s.name, Table: dialect.Outside, Phase: dialect.AfterTables}
	if s.table != "" {
		o.Table = c.position(s.table)
		o.Uses = []dialect.Use{{Table: o.Table}}
	}
	ts := sqltext.Scan(s.statement, sqltext.MySQL)
	keyword := ts.Find(string(s.kind)) // the words before it are options
	switch {
	case s.statement == "":
		o.Omit = dialect.Unreadable
	case s.kind == sequenceKind:
		o.Phase = dialect.BeforeTables
		o.Statements = []string{s.statement}
	case s.kind == partitioningKind:
		o.Alters = true
		o.Statements, o.Omit = partition(s)
	case keyword >= len(ts)-1 || strings.HasPrefix(string(s.kind), "package"):
		o.Omit = dialect.NeverCopied
	default:
		c.define(&o, s, ts[:keyword], ts[keyword+1:])
	}
	return o
}

// define completes a view, a routine, a trigger or an event from the tokens before and after its keyword.
func (c *objectCatalog) define(o *dialect.DatabaseObject, s storedObject, options, ts sqltext.Tokens) {
	text := ts.In(s.statement)
	switch s.kind {
	case dialect.View:
		text = c.viewText(text, s.name)
		ts = sqltext.Scan(text, sqltext.MySQL)
		o.Query = ts[min(ts.Find("AS")+1, len(ts)):].In(text)
		columns, _ := ts[:ts.Find("AS")].Group()
		for _, column := range columns.Split() {
			o.Columns = append(o.Columns, column.At(0).Name())
		}
	case dialect.Trigger:
		o.Phase = dialect.Last
		o.Suspend = []string{"DROP TRIGGER " + family{}.Quote(s.name)} // no session can keep one from firing
		text = triggerText(s, ts)
	case dialect.Event:
		o.Phase = dialect.Last
		text = disabledEvent(o, s, ts)
	}
	o.Omit = c.addMentions(o, text)
	before, definer, after := splitOptions(options, s.statement)
	create := func(definer string) []string {
		words := []string{"CREATE", before, definer, after, strings.ToUpper(string(s.kind)), text}
		words = slices.DeleteFunc(words, func(w string) bool { return w == "" })
		return []string{saveSession, s.settings(), strings.Join(words, " ")}
	}
	o.Statements = create("")
	o.Drop = []string{"DROP " + strings.ToUpper(string(s.kind)) + " " + family{}.Quote(s.name)}
	o.Fingerprint = text
	o.Cleanup = []string{restoreSession}
	if s.runsAs != "" {
		o.RunsAs = &dialect.Role{Name: s.runsAs, Admin: c.admins[s.runsAs]}
		o.AsOwner = create(definer)
	}
}

// splitOptions returns the DEFINER clause among the words that precede the kind of an object, and the options around it.
func splitOptions(options sqltext.Tokens, statement string) (before, definer, after string) {
	options = options[min(1, len(options)):] // CREATE
	if options.At(0).Is("OR") {
		options = options[min(2, len(options)):]
	}
	end := options.Find("SQL", "AGGREGATE")
	start := min(options.Find("DEFINER"), end)
	return options[:start].In(statement), options[start:end].In(statement), options[end:].In(statement)
}

// settings returns the statement that gives a session those of the object. The client's character set stays, because the
// server has converted the text to it.
func (s storedObject) settings() string {
	const removed = "NO_AUTO_CREATE_USER" // from MySQL 8, where it always applies
	modes := strings.Split(s.mode, ",")
	others := slices.DeleteFunc(slices.Clone(modes), func(mode string) bool { return mode == removed })
	set := "SET sql_mode = " + sqltext.String(strings.Join(others, ","), sqltext.MySQL)
	if len(others) < len(modes) {
		set += " /*M! '," + removed + "' */"
	}
	// MySQL and MariaDB lack each other's default collations.
	set += ", collation_connection = COALESCE((SELECT MAX(collation_name) FROM information_schema.collations " +
		"WHERE collation_name = " + sqltext.String(s.collation, sqltext.MySQL) + "), @@collation_connection)"
	if s.zone != "" {
		set += ", time_zone = " + sqltext.String(s.zone, sqltext.MySQL)
	}
	return set
}

// viewText removes the name of the database from a view, where SHOW CREATE VIEW has added it.
func (c *objectCatalog) viewText(text, view string) string {
	ts := sqltext.Scan(text, sqltext.MySQL)
	isAlsoTable := !slices.Contains(sqltext.Mentioned(ts).Databases, c.database) || c.relations[strings.ToLower(c.database)] != nil
	var out strings.Builder
	done := 0
	for i, t := range ts {
		qualifies := t.Text[0] == '`' && t.Name() == c.database && ts.At(i+1).Is(".") && !ts.At(i-1).Is(".")
		namesObject := (i == 0 && ts.At(2).Name() == view) || ts.At(i+3).Is(".", "(") || ts.At(i-1).Is("FROM", "JOIN")
		if qualifies && (namesObject || !isAlsoTable) {
			out.WriteString(text[done:t.Start])
			done = ts[i+1].End
		}
	}
	return out.String() + text[done:]
}

// triggerText returns a trigger from its name on. The server keeps the user's statement, which may name the database, or another
// trigger for its order. Triggers are created in their order instead.
func triggerText(s storedObject, ts sqltext.Tokens) string {
	on := ts.Find("ON")
	timing := min(ts.Find("BEFORE", "AFTER"), on)
	body := min(ts.Find("EACH")+2, len(ts))
	if ts.At(body).Is("FOLLOWS", "PRECEDES") {
		body = min(body+2, len(ts))
	}
	quote := family{}.Quote
	return quote(s.name) + " " + ts[timing:on].In(s.statement) + " ON " + quote(s.table) +
		" FOR EACH ROW " + ts[body:].In(s.statement)
}

// disabledEvent returns an event from its name on, so that it does not run beside that of the source.
func disabledEvent(o *dialect.DatabaseObject, s storedObject, ts sqltext.Tokens) string {
	status := ts.Find("ENABLE", "DISABLE")
	if !ts.At(status).Is("ENABLE") {
		return ts.In(s.statement)
	}
	o.Notice = "is disabled"
	o.Remedy = "when the source no longer runs it, run ALTER EVENT " + family{}.Quote(s.name) + " ENABLE"
	return ts[:status].In(s.statement) + " DISABLE " + ts[status+1:].In(s.statement)
}

// addMentions adds the tables and objects that a text names. It returns why the object cannot be created elsewhere, or "".
func (c *objectCatalog) addMentions(o *dialect.DatabaseObject, text string) (omit string) {
	ts := sqltext.Scan(text, sqltext.MySQL)
	mentions := sqltext.Mentioned(ts)
	if c.namesDatabase(ts, mentions.Databases) {
		omit = dialect.NamesSource
	}
	for _, name := range mentions.Databases {
		if name != c.database && !slices.Contains(systemDatabases, strings.ToLower(name)) {
			return dialect.NamesOtherServer
		}
	}
	var named []storedObject
	for _, name := range mentions.Relations {
		named = append(named, c.relations[strings.ToLower(name)]...)
	}
	for _, name := range mentions.Routines {
		named = append(named, c.routines[strings.ToLower(name)]...)
	}
	for _, s := range named {
		if s.kind == dialect.TableObject {
			o.Uses = append(o.Uses, dialect.Use{Table: c.position(s.name), Name: s.name})
		} else if s.name != o.Name {
			o.Needs = append(o.Needs, string(s.kind)+" "+s.name)
		}
	}
	return omit
}

// namesDatabase reports whether tokens have the name of the source's database: as a qualifier, in a string of dynamic SQL, or
// as a value for a query of the catalog.
func (c *objectCatalog) namesDatabase(ts sqltext.Tokens, qualifiers []string) bool {
	isSource := func(name string) bool { return strings.EqualFold(name, c.database) }
	if slices.ContainsFunc(qualifiers, isSource) {
		return true
	}
	dynamic := slices.ContainsFunc(ts, func(t sqltext.Token) bool { return t.Is("PREPARE", "EXECUTE") })
	inText := regexp.MustCompile("(?i)(^|[^\\w$])" + regexp.QuoteMeta(c.database) + "[`\"]?\\s*\\.")
	for i, t := range ts {
		isString := t.Text[0] == '\'' || t.Text[0] == '"'
		switch {
		case isString && dynamic && inText.MatchString(t.Name()),
			isString && qualifiers != nil && isSource(t.Name()):
			return true
		case isSource(t.Name()) && ts.At(i+1).Is(".") && ts.At(i-1).Is("FROM", "JOIN", "INTO", "UPDATE", "TABLE", "CALL"):
			return true // a table may have the same name
		}
	}
	return false
}

// partitionVersion matches the comment in which MySQL prints the partitioning of a table.
var partitionVersion = lazyregexp.New(`(?s)/\*!\d{5} (PARTITION BY.*) \*/\s*$`)

// partition returns the statement that partitions a table, or why there is none. The partitions get the engine of the table.
func partition(s storedObject) (statements []string, omit string) {
	text := partitionVersion.ReplaceAllString(s.statement, "$1")
	ts := sqltext.Scan(text, sqltext.MySQL)
	ts = ts[ts.Find("PARTITION"):]
	if len(ts) == 0 {
		return nil, dialect.NeverCopied
	}
	statement := "ALTER TABLE " + family{}.Quote(s.table) + " "
	done := ts[0].Start
	for i, t := range ts {
		switch {
		case t.Is("DIRECTORY", "CONNECTION", "SYSTEM_TIME"):
			return nil, "it depends on the source's directories, other servers or system versioning"
		case t.Is("ENGINE") && ts.At(i+1).Is("=") && i+2 < len(ts):
			statement += text[done:t.Start]
			done = ts[i+2].End
		}
	}
	return []string{statement + text[done:]}, ""
}
