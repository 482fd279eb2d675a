package mysqlcdc

import (
	"fmt"
	"strings"

	"seikan/engine/connector/framework/cdc"
)

// alteration is what CREATE TABLE or ALTER TABLE says. The server does not apply its clauses one by one: all refer to the table as it was.
type alteration struct {
	db  *database
	st  *statement
	err error // the first thing that was not understood

	declared       []declaration
	dropped        []string
	renamed        map[string]string // by the old name in lower case
	defaults       map[string]tokens // by the name in lower case
	added          []newIndex
	droppedIndexes []string
	renamedIndexes map[string]string // by the old name in lower case
	// droppedConstraints are unique indexes, or else foreign keys and checks.
	droppedConstraints []string
	addedKeys          []cdc.ForeignKey
	droppedKeys        []string

	charset   charsetClause
	converts  bool // the columns get it, too
	engine    string
	comment   *string
	versioned *bool

	effect  cdc.Effect // on the rows, apart from what happens to columns
	partner cdc.Effect // on the table that gives or takes the rows of a partition
}

const replacesRows = cdc.Rewrites | cdc.Adds | cdc.Removes

// tableOptions have a value, and no effect on rows or columns.
var tableOptions = []string{"ALGORITHM", "LOCK", "AUTO_INCREMENT", "AUTOEXTEND_SIZE", "AVG_ROW_LENGTH", "CHECKSUM", "TABLE_CHECKSUM", "COMPRESSION", "DELAY_KEY_WRITE",
	"ENCRYPTION", "ENCRYPTED", "ENCRYPTION_KEY_ID", "ENGINE_ATTRIBUTE", "SECONDARY_ENGINE", "SECONDARY_ENGINE_ATTRIBUTE", "KEY_BLOCK_SIZE", "MAX_ROWS", "MIN_ROWS", "PACK_KEYS",
	"PAGE_CHECKSUM", "PAGE_COMPRESSED", "PAGE_COMPRESSION_LEVEL", "ROW_FORMAT", "STATS_AUTO_RECALC", "STATS_PERSISTENT", "STATS_SAMPLE_PAGES", "TABLESPACE", "STORAGE", "TRANSACTIONAL"}

// harmlessPhrases are whole clauses without an effect on rows or columns.
var harmlessPhrases = [][]string{{"FORCE"}, {"DISABLE", "KEYS"}, {"ENABLE", "KEYS"}, {"WITH", "VALIDATION"}, {"WITHOUT", "VALIDATION"}, {"SECONDARY_LOAD"}, {"SECONDARY_UNLOAD"},
	{"UPGRADE", "PARTITIONING"}, {"REMOVE", "PARTITIONING"}, {"START", "TRANSACTION"}}

// alterationOf reads the clauses of ALTER TABLE, or the definitions and options of CREATE TABLE.
func (db *database) alterationOf(st *statement) *alteration {
	a := &alteration{db: db, st: st, renamed: map[string]string{}, defaults: map[string]tokens{}, renamedIndexes: map[string]string{}}
	t := st.body
	switch {
	case st.failed:
		a.fail("the effect of a statement that failed")
	case st.sqlMode&otherDialects != 0 && db.mariadb:
		a.fail("statements with this sql_mode")
	case st.action == createsTable:
		a.elements(&t, false)
	}
	for len(t) > 0 && a.err == nil {
		if !t.accept(",") && !a.option(&t) && !a.partitions(&t) && !a.clause(&t) {
			a.fail("the clause " + strings.ToUpper(t.peek().text))
		}
	}
	if st.ignore { // it deletes rows that a new key or constraint does not allow
		a.effect |= cdc.Removes
	}
	return a
}

func (a *alteration) fail(what string) {
	if a.err == nil {
		a.err = fmt.Errorf("the job does not understand %s", what)
	}
}

// elements takes a list of columns and constraints.
func (a *alteration) elements(t *tokens, conditional bool) {
	for _, one := range t.list() {
		if !a.constraint(&one) {
			a.declare(&one, "", conditional)
		}
	}
}

// option takes an option of the table, and reports whether one was next.
func (a *alteration) option(t *tokens) bool {
	if t.peek().kind == quoted { // MariaDB writes the options of engines like this
		(*t)[0].kind = word
	}
	for _, words := range harmlessPhrases {
		if t.phrase(words...) {
			return true
		}
	}
	switch {
	case t.accept("DEFAULT"), a.charset.take(t):
	case t.phrase("CONVERT", "TO"):
		a.converts = true
	case t.accept("ENGINE"):
		a.engine = strings.ToLower(t.value().text)
	case t.accept("COMMENT"):
		a.comment = new(t.value().text)
	case t.phrase("WITH", "SYSTEM", "VERSIONING"), t.phrase("ADD", "SYSTEM", "VERSIONING"):
		a.versioned = new(true)
	case t.phrase("DROP", "SYSTEM", "VERSIONING"):
		a.versioned = new(false)
		a.effect = replacesRows
	case t.accept(tableOptions...), t.phrase("DATA", "DIRECTORY"), t.phrase("INDEX", "DIRECTORY"):
		t.value()
	default:
		return false
	}
	return true
}

// partitions takes the rest of the statement if that is about partitions, tablespaces or the order of rows.
func (a *alteration) partitions(t *tokens) bool {
	verb := t.peek()
	if len(*t) < 2 || (!(*t)[1].is("PARTITION", "BY", "TABLE") && !verb.is("DISCARD", "IMPORT")) {
		return false
	}
	switch {
	case verb.is("PARTITION", "ORDER", "ADD", "COALESCE", "ANALYZE", "CHECK", "OPTIMIZE", "REBUILD"):
		if t.has("SELECT") {
			return false
		}
	case verb.is("REORGANIZE"):
		if t.has("VALUES", "IN") { // rows whose values the new lists lack are deleted
			a.effect |= cdc.Removes
		}
	case verb.is("DROP", "TRUNCATE", "DISCARD", "REPAIR"):
		a.effect |= cdc.Removes
	case verb.is("IMPORT", "EXCHANGE"):
		a.effect = cdc.Adds | cdc.Removes
		a.partner = cdc.Adds | cdc.Removes
	case t.phrase("CONVERT", "PARTITION"):
		a.effect = cdc.Removes
		a.partner = replacesRows
	case t.phrase("CONVERT", "TABLE"):
		a.effect = cdc.Adds
		a.partner = cdc.Drops
	default:
		return false
	}
	*t = nil
	return true
}

// clause takes a change of a column or an index, and reports whether one was next.
func (a *alteration) clause(t *tokens) bool {
	switch {
	case t.accept("ADD"):
		if !t.accept("COLUMN") && a.constraint(t) {
			break
		}
		if conditional := t.condition(); t.peek().is("(") {
			a.elements(t, conditional)
		} else {
			a.declare(t, "", conditional)
		}
	case t.accept("MODIFY"):
		a.declare(t, columnName(t).text, false)
	case t.accept("CHANGE"):
		columnName(t)
		a.declare(t, t.next().text, false)
	case t.phrase("DROP", "PRIMARY", "KEY"):
		a.droppedIndexes = append(a.droppedIndexes, primary)
	case t.phrase("DROP", "INDEX"), t.phrase("DROP", "KEY"):
		t.condition()
		a.droppedIndexes = append(a.droppedIndexes, t.next().text)
	case t.phrase("DROP", "CONSTRAINT"):
		t.condition()
		a.droppedConstraints = append(a.droppedConstraints, t.next().text)
	case t.phrase("DROP", "FOREIGN", "KEY"):
		t.condition()
		a.droppedKeys = append(a.droppedKeys, t.next().text)
	case t.phrase("DROP", "CHECK"), t.phrase("DROP", "PERIOD", "FOR"), t.phrase("DROP", "PERIOD", "IF"),
		t.phrase("ALTER", "INDEX"), t.phrase("ALTER", "KEY"), t.phrase("ALTER", "CHECK"), t.phrase("ALTER", "CONSTRAINT"):
		t.until(",")
	case t.accept("DROP"):
		columnName(t)
		a.dropped = append(a.dropped, t.next().text)
		t.accept("RESTRICT", "CASCADE")
	case t.accept("ALTER"):
		columnName(t)
		switch name := strings.ToLower(t.next().text); {
		case t.phrase("SET", "DEFAULT"):
			a.defaults[name] = operand(t)
		case t.phrase("DROP", "DEFAULT"):
			a.defaults[name] = nil
		default:
			return t.phrase("SET", "VISIBLE") || t.phrase("SET", "INVISIBLE")
		}
	case t.phrase("RENAME", "COLUMN"):
		takeRename(t, a.renamed)
	case t.phrase("RENAME", "INDEX"), t.phrase("RENAME", "KEY"):
		takeRename(t, a.renamedIndexes)
	case t.accept("RENAME"): // see statement.moves
		t.until(",", "PARTITION", "REMOVE")
	default:
		return false
	}
	return true
}

// columnName skips what may precede the name of a column, and returns the name without taking it.
func columnName(t *tokens) token {
	t.accept("COLUMN")
	t.condition()
	return t.peek()
}

func takeRename(t *tokens, into map[string]string) {
	t.condition()
	old := t.next().text
	t.accept("TO")
	into[strings.ToLower(old)] = t.next().text
}
