package sink

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// respeller is a source whose keys have several forms as text, between which its options and its rows decide.
type respeller interface {
	// Respellings returns the key column of a table and some of its values, each with its texts in the other forms.
	Respellings(table string) (column string, others map[string][]string)
}

// printable matches the texts that a column of any character set can be compared with.
var printable = lazyregexp.New(`^[ -~]*$`)

// checkKeyForm fails if an existing table has a key only in another form, so that its row would be added again.
func (s *sink) checkKeyForm(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) error {
	if s.block.respeller == nil || s.block.mirror || s.Dialect.Traits().UnknownLiterals || s.sharing > 1 || s.startsEmpty(info) {
		return nil
	}
	column, others := s.block.respeller.Respellings(s.Input.Table())
	i := s.Input.Index(column)
	if i < 0 || !slices.Contains(s.Keys, i) {
		return nil
	}
	stored := s.StoredColumn(info, i)
	if stored == nil || !isPlainText(*stored) {
		return nil
	}
	var constants []string
	for key, texts := range others {
		if len(texts) == 0 || !printable.MatchString(key+strings.Join(texts, "")) {
			continue
		}
		for _, text := range append([]string{key}, texts...) {
			constants = append(constants, s.Dialect.Constant(text, ""))
		}
	}
	if constants == nil {
		return nil
	}
	has := map[string]bool{}
	query := fmt.Sprintf("SELECT DISTINCT %[1]s FROM %[2]s WHERE %[1]s IN (%[3]s)",
		s.Dialect.Quote(stored.Name), s.Dialect.Table(s.Path), strings.Join(constants, ", "))
	if err := dialect.Scan(ctx, conn, s.Dialect, query, func(row []any) { has[fmt.Sprintf("%s", row[0])] = true }); err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(others)) {
		if !has[key] && slices.ContainsFunc(others[key], func(text string) bool { return has[text] }) {
			return retry.Permanent(advice.Errorf("table %s has the values of %s in another form, "+
				"such as 1 for {\"_value\":1} or the reverse, "+
				"so its rows would be added twice; %s like the job that filled the table, "+
				"or %s", s.tableName(), advice.Column(stored.Name), advice.Set("mixed-types", ""),
				advice.Do(advice.Replace, "replace the rows with seikan copy --replace or data_save_mode = DROP_DATA")))
		}
	}
	return nil
}

// isPlainText reports whether a stored column takes any text.
func isPlainText(c record.Column) bool {
	typ := strings.ToLower(c.Source)
	return c.Type.Kind == record.String && (strings.Contains(typ, "char") || strings.HasSuffix(typ, "text"))
}
