package sink

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// findReferences finds the foreign keys that link the tables of a new mirror, and those that refer to its rows from outside.
func (v *survey) findReferences(ctx context.Context) error {
	all := make([]int, len(v.sinks))
	for i := range all {
		all[i] = i
	}
	if err := v.probeRows(ctx, all); err != nil {
		return err
	}
	keys, err := foreignKeys(ctx, v.conn, v.sinks)
	if err != nil {
		return err
	}
	var inner []dialect.ForeignKey
	for _, k := range keys {
		switch {
		case k.To == dialect.Outside:
		case k.From != dialect.Outside:
			inner = append(inner, k)
		case v.Tables[k.To].HasRows:
			if err := v.addReference(ctx, k); err != nil {
				return err
			}
		}
	}
	for _, i := range linked(v.sinks, inner) {
		v.Tables[i].Linked = v.first.mayEmptyFirst()
	}
	return nil
}

// comparedKeys limits the values of a foreign key that are looked up in the source. Each deletion is checked again in any case.
const comparedKeys = 10_000

// addReference adds a foreign key of an outside table to the survey, unless no row uses it.
func (v *survey) addReference(ctx context.Context, k dialect.ForeignKey) error {
	d := v.first.Dialect
	columns := dialect.QuoteAll(d, k.Columns)
	query := fmt.Sprintf("SELECT DISTINCT %s FROM %s WHERE %s IS NOT NULL",
		columns[0], d.Table(k.ChildPath), strings.Join(columns, " IS NOT NULL AND "))
	var values []string
	err := dialect.Texts(ctx, v.conn, d, d.First(query, comparedKeys), nil, func(row []string) { values = append(values, row[0]) })
	if err == nil && values == nil {
		return nil
	}
	reference := plugin.OutsideReference{Child: k.ChildPath.String(), Parent: k.ParentPath.String()}
	if err == nil && len(k.ParentColumns) > 0 {
		reference.Dangles, err = v.sinks[k.To].sourceLacks(ctx, k.ParentColumns[0], values)
	}
	if err != nil && !retry.IsPermanent(err) { // the action of a foreign key needs no privilege on its table
		return err
	}
	v.References = append(v.References, reference)
	return nil
}

// sourceLacks reports whether the source is known to lack one of some distinct values of a target's column. Only integers are
// certain to compare alike in two databases.
func (s *sink) sourceLacks(ctx context.Context, column string, values []string) (bool, error) {
	i := slices.IndexFunc(s.Columns, func(name string) bool { return s.Dialect.SameName(name, column) })
	isComparable := i >= 0 && s.block.defining != nil && s.Derivation != nil && s.sharing <= 1
	if !isComparable || !s.Input.Columns[i].Type.Kind.Integer() {
		return false, nil
	}
	original := s.Derivation.CopyOf(s.Input.Columns[i].Name)
	var keys []int64
	for _, value := range values {
		if key, err := strconv.ParseInt(value, 10, 64); err == nil {
			keys = append(keys, key)
		}
	}
	if original == "" || keys == nil {
		return false, nil
	}
	found, err := s.block.defining.CountKeys(ctx, s.Input.Table(), original, keys)
	return err == nil && found < len(keys), err
}
