package sink

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// MySQL and SQLite do not tell a recreated table from one that its application has altered. So a table counts as recreated if its
// definition is newer than the cutover, and it also has fewer rows than then.

// countedFilling is the number of rows at which a filling stops counting.
const countedFilling = 1000

// filling is the state of a table. It is the zero value for one that cannot be read.
type filling struct {
	stamp string // see dialect.Traits.DefinitionStamp
	rows  int
}

func parseFilling(stamp, rows string) filling {
	n, _ := strconv.Atoi(rows) // 0 if somebody has edited the mark
	return filling{stamp, n}
}

// readFillings returns the filling of each sink's table, or nil if the database needs none.
func readFillings(ctx context.Context, conn *sql.Conn, sinks []*sink) ([]filling, error) {
	d := sinks[0].Dialect
	traits := d.Traits()
	if traits.DefinitionStamp == "" {
		return nil, nil
	}
	queries := make([]string, len(sinks))
	for i, s := range sinks {
		names := strings.NewReplacer(
			"{schema}", sqltext.String(cmp.Or(s.Path.Database, s.Path.Schema), traits.Flavor),
			"{table}", sqltext.String(s.Path.Table, traits.Flavor))
		queries[i] = fmt.Sprintf("SELECT (%s), COUNT(*) FROM (%s) AS counted",
			names.Replace(traits.DefinitionStamp), d.First("SELECT 1 FROM "+d.Table(s.Path), countedFilling))
	}
	found := make([]filling, len(sinks))
	answered := func(i int, rows dialect.TextRows) { found[i] = parseFilling(string(rows[0][0]), string(rows[0][1])) }
	return found, dialect.Batch(ctx, conn, d, queries, answered, func(i int) error {
		err := dialect.Texts(ctx, conn, d, queries[i], nil, func(row []string) { found[i] = parseFilling(row[0], row[1]) })
		if retry.IsPermanent(err) {
			return nil
		}
		return err
	})
}

// markFillings sets the ledger.Filled marks of a cutover.
func markFillings(ctx context.Context, conn *sql.Conn, task plugin.Task, sinks []*sink) error {
	fillings, err := readFillings(ctx, conn, sinks)
	if err != nil || fillings == nil {
		return err
	}
	marks := make([]ledger.Mark, len(sinks))
	for i, f := range fillings {
		marks[i] = ledger.Mark{Kind: ledger.Filled, Target: strings.ToLower(sinks[i].key()), Origin: fmt.Sprintf("%s %d", f.stamp, f.rows)}
	}
	return sinks[0].setMarks(ctx, conn, task, marks)
}

// findRecreated sets SurveyedTable.Stale for the tables that were recreated after their last cutover.
func (v *survey) findRecreated(ctx context.Context, stored map[ledger.Mark]ledger.Marking) error {
	newest := newestMarks(stored, ledger.Filled)
	if len(newest) == 0 {
		return nil
	}
	recorded := map[string]filling{}
	for mark, by := range stored {
		if mark.Kind == ledger.Filled && by.At.Equal(newest[mark.Target]) {
			stamp, rows, _ := strings.Cut(mark.Origin, " ")
			recorded[mark.Target] = parseFilling(stamp, rows)
		}
	}
	fillings, err := readFillings(ctx, v.conn, v.sinks)
	if err != nil {
		return err
	}
	for i, now := range fillings {
		if then := recorded[strings.ToLower(v.sinks[i].key())]; now.stamp != then.stamp && now.rows < then.rows {
			v.Tables[i].Stale = true
		}
	}
	return nil
}
