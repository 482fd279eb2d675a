package postgrescdc

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// presentNames says how a statement refers to the table of a layout now.
type presentNames struct {
	table   string   // "" if it was dropped
	only    bool     // it is not partitioned, so its children have rows of their own
	columns []string // an expression for each column in a row t; NULL for one that was dropped
}

// names returns the present names of the table of a layout.
func (s *session) names(ctx context.Context, l *layout) (presentNames, error) {
	const ask = `SELECT c.oid::regclass, c.relkind <> 'p', a.attnum, a.attname, a.atttypid
FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
WHERE c.oid = $1 AND a.attnum > 0 AND NOT a.attisdropped`
	d := l.definition
	names := presentNames{columns: slices.Repeat([]string{"NULL"}, len(d.Columns))}
	err := s.query(ctx, ask, []string{fmt.Sprint(d.OID)}, func(row [][]byte) error {
		names.table = string(row[0])
		names.only = string(row[1]) == "t"
		for i, f := range d.Columns {
			sameNumber := strconv.Itoa(f.Number) == string(row[2])
			sameName := f.Number == 0 && d.schema.Columns[i].Name == string(row[3])
			if !sameNumber && !sameName {
				continue
			}
			names.columns[i] = "t." + quoted(string(row[3]))
			if fmt.Sprint(f.Type) != string(row[4]) {
				names.columns[i] += "::text::" + d.schema.Columns[i].Source
			}
		}
		return nil
	})
	return names, err
}

// current fills in values from the table, as they are by now. The session must see the updates, so that the values are not older
// than they are. If they have changed once more, that change follows in the log.
func (s *session) current(ctx context.Context, c *chunk, l *layout, updates []incompleteUpdate) error {
	found, err := s.lookUpByPresentNames(ctx, c, l, updates)
	if err != nil {
		return err
	}
	for i, u := range updates {
		switch e := &c.events[u.event]; {
		case found[i]:
		case u.survivor:
			e.Survivor = nil
		default: // the row was deleted or moved since, which the log will say as well
			e.Gone = true
			fill(e.After, make([][]byte, len(e.After)))
		}
	}
	return nil
}

// lookUpByPresentNames repeats lookUp if a rename or a drop has overtaken it. It reports for each update whether the table has its row.
func (s *session) lookUpByPresentNames(ctx context.Context, c *chunk, l *layout, updates []incompleteUpdate) ([]bool, error) {
	names, err := s.names(ctx, l)
	if err != nil {
		return nil, err
	}
	found := make([]bool, len(updates))
	for names.table != "" {
		err := s.lookUp(ctx, c, l, names, updates, found)
		if err == nil && !slices.Contains(found, false) {
			break
		}
		if err == nil {
			err = s.checkAllRowsVisible(ctx, names.table)
		}
		after, namesErr := s.names(ctx, l)
		if namesErr != nil || reflect.DeepEqual(after, names) {
			return found, cmp.Or(err, namesErr)
		}
		names = after
	}
	return found, nil
}

// lookUp fills in the values of the updates whose rows the table has, and sets found for them.
func (s *session) lookUp(ctx context.Context, c *chunk, l *layout, names presentNames, updates []incompleteUpdate, found []bool) error {
	var raw [][]byte
	var oids []uint32
	var formats []int16
	places := make([]string, len(updates))
	selected := slices.Repeat([]string{"NULL"}, len(names.columns))
	for i, u := range updates {
		key, lacking := u.rows(c)
		place := strconv.Itoa(i)
		for _, k := range l.key {
			raw = append(raw, key[k])
			oids = append(oids, l.columns[k].sent)
			formats = append(formats, l.formats[k])
			place += ",$" + strconv.Itoa(len(raw))
		}
		places[i] = "(" + place + ")"
		for j, v := range lacking {
			if isUnchanged(v) {
				selected[j] = names.columns[j]
			}
		}
	}
	// Another table may have taken the name meanwhile. The server resolves the literal after it has locked the table.
	conditions := []string{fmt.Sprintf("%s::regclass::oid = %d", literal(names.table), l.definition.OID)}
	for i, k := range l.key {
		if names.columns[k] == "NULL" {
			return retry.Permanent(advice.Errorf("its key column %s has been dropped since",
				advice.Column(l.definition.schema.Columns[k].Name)))
		}
		conditions = append(conditions, fmt.Sprintf("%s = k.column%d", names.columns[k], i+2))
	}
	from := names.table
	if names.only {
		from = "ONLY " + from
	}
	statement := fmt.Sprintf("SELECT k.column1, %s FROM (VALUES %s) k JOIN %s t ON %s",
		strings.Join(selected, ", "), strings.Join(places, ","), from, strings.Join(conditions, " AND "))
	result := s.conn.ExecParams(ctx, statement, raw, oids, formats, append([]int16{1}, l.formats...))
	return s.scan(result, statement, func(row [][]byte) error {
		i := binary.BigEndian.Uint32(row[0])
		found[i] = true
		_, lacking := updates[i].rows(c)
		fill(lacking, row[1:])
		return nil
	})
}
