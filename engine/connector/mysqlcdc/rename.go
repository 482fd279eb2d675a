package mysqlcdc

import (
	"encoding/json"
	"maps"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// MySQL has no ID that a table keeps when it is renamed. So the definition of a table that has lost its name records in its
// options which name it has in the log.
const aliasOption = "renamed_to"

// alias is the value of that option.
type alias struct {
	Name  record.TablePath `json:"name"`  // as from database.key
	Place string           `json:"place"` // of the statement, which may be read twice
}

// aliasOf returns the newest name of a table.
func (db *database) aliasOf(t *record.Schema) alias {
	a := alias{Name: db.key(t.Path)}
	if text := t.Options[aliasOption]; text != "" {
		_ = json.Unmarshal([]byte(text), &a) // followNames has written it
	}
	return a
}

// identify implements cdc.Config.Identify.
func (db *database) identify(t *record.Schema) string { return db.aliasOf(t).Name.Quoted() }

// followNames reports the new names that a statement gives to the tables of the job.
func (l *log) followNames(st *statement) {
	if !l.db.findsTables || (len(st.moves) == 0 && st.action != createsTable && st.action != dropsTables) {
		return
	}
	for _, t := range l.tables {
		was := l.db.aliasOf(t.schema)
		name := st.nameAfter(l.db.key(t.schema.Path), was.Name)
		if name == was.Name || was.Place == l.at.place() {
			continue
		}
		text, _ := json.Marshal(alias{Name: name, Place: l.at.place()}) // it has only texts
		after := *t.schema
		after.Options = map[string]string{}
		maps.Copy(after.Options, t.schema.Options)
		after.Options[aliasOption] = string(text)
		t.schema = &after
		l.report(cdc.Event{Kind: cdc.Columns, Table: t.number, Schema: t.schema, Adopted: true})
	}
}

// nameAfter returns the name that a table has after the statement. own is its name in the job, and at its name before the
// statement. The result is own if the table is dropped, or if another one takes that name.
func (st *statement) nameAfter(own, at record.TablePath) record.TablePath {
	if (st.action == createsTable && st.tables[0] == own) || (st.action == dropsTables && slices.Contains(st.tables, at)) {
		return own
	}
	for _, m := range st.moves {
		if m.to == own || m.from == at {
			at = m.to
		}
	}
	return at
}

// renamed returns the new names of the columns that d has renamed, by their old ones.
func (d *definition) renamed() map[string]string {
	out := map[string]string{}
	for _, c := range d.columns {
		if c.was != "" && c.was != c.Name {
			out[c.was] = c.Name
		}
	}
	return out
}
