package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var _ dialect.MisfitFinder = server{}

// tablesPerScan is the number of tables that one statement examines.
const tablesPerScan = 50

// Misfits implements dialect.MisfitFinder. The server scans the tables that have a tinyint(1), a time or a date.
func (d server) Misfits(ctx context.Context, conn *sql.Conn, tables []dialect.ExaminedTable) (out []dialect.Misfit, _ error) {
	var scans []string
	var suspects [][]dialect.Misfit // by scan
	for _, t := range tables {
		var found []dialect.Misfit
		var flags, filters []string
		for _, c := range t.Schema.Columns {
			if m, condition := d.suspect(t.Schema, c); condition != "" {
				found = append(found, m)
				flags = append(flags, "COALESCE(MAX("+condition+"), 0)")
				filters = append(filters, d.prefilter(c, condition))
			}
		}
		if found != nil {
			where := strings.Join(filters, " OR ")
			if t.Within != "" {
				where = t.Within + " AND (" + where + ")"
			}
			scans = append(scans, fmt.Sprintf("SELECT %d, CONCAT(%s) FROM %s WHERE %s", len(scans), strings.Join(flags, ", "), t.From, where))
			suspects = append(suspects, found)
		}
	}
	for some := range slices.Chunk(scans, tablesPerScan) {
		err := dialect.Texts(ctx, conn, d, strings.Join(some, " UNION ALL ")+" ORDER BY 1", nil, func(row []string) {
			scan, _ := strconv.Atoi(row[0]) // a literal of the statement
			for i, flag := range row[1] {
				m := suspects[scan][i]
				m.Latent = m.Latent && flag != '1'
				if flag == '1' || m.Latent {
					out = append(out, m)
				}
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// prefilter returns a condition that holds for all values that meet the condition of suspect, and is cheaper for dates.
func (d server) prefilter(c record.Column, condition string) string {
	if c.Type.Kind == record.Boolean || c.Type.Kind == record.Time {
		return condition
	}
	return "TO_DAYS(tmp." + d.Quote(c.Name) + ") IS NOT TRUE" // null or 0 if the month or the day is 0
}

// suspect returns the condition for the values of a column that the reader rejects, or "", and the misfit if there are any.
func (d server) suspect(t *record.Schema, c record.Column) (m dialect.Misfit, condition string) {
	m = dialect.Misfit{Table: t.Table(), Column: c.Name}
	value := "tmp." + d.Quote(c.Name)
	coerces := d.target.Coerced != nil
	switch kind := c.Type.Kind; {
	case kind == record.Boolean && strings.HasPrefix(c.Source, "tinyint") && !coerces:
		m.Type = new(record.Of(record.TinyInt))
		m.Problem = "numbers other than 0 and 1 in a tinyint(1)"
		m.Remedy = advice.New("to read all tinyint(1) columns as numbers, %s", advice.Set("int_type_narrowing", "false"))
		return m, value + " NOT IN (0, 1)"
	case kind == record.Time:
		if !t.IsUnique(c.Name) { // a key must keep the text that an earlier copy has written
			m.Type = new(record.Of(record.String))
		}
		m.Problem = "times outside 0 to 24 hours"
		column := advice.Column(t.Path.Table + "." + c.Name)
		m.Remedy = advice.New("to keep them as text, use --type %s=string", column).
			For(advice.Console, "to keep them as text, change the type of column %s to string", column)
		return m, fmt.Sprintf("%[1]s < TIME '00:00:00' OR HOUR(%[1]s) > 23", value)
	case !kind.Temporal(), d.target.ZeroDates == jdbcurl.ZeroIsNull, d.target.ZeroDates == jdbcurl.ZeroIsFirst:
		return m, ""
	}
	unset := d.target.ZeroDates == jdbcurl.ZeroIsUnset
	if unset && coerces && !c.NotNull {
		return m, ""
	}
	m.Problem = "invalid dates such as 0000-00-00"
	m.Remedy = advice.New("to read them as null, add zeroDateTimeBehavior=CONVERT_TO_NULL to the parameters of the source's URL")
	if t.PrimaryKey != nil && slices.Contains(t.PrimaryKey.Columns, c.Name) {
		m.Problem += " in a primary key"
		m.Remedy = advice.New("a key cannot be null, so correct them, or read all invalid dates as 0001-01-01 with " +
			"zeroDateTimeBehavior=ROUND")
	}
	preset, _ := c.Default.(string) // "" for other defaults
	m.Latent = c.NotNull && strings.HasPrefix(preset, "0000-00-00")
	// The date functions return null for such dates in some modes, so the text decides. Printing every date would double the time of the scan.
	condition = fmt.Sprintf("COALESCE(MONTH(%[1]s) * DAYOFMONTH(%[1]s), 0) = 0 AND CAST(%[1]s AS CHAR) LIKE '%%-00%%'", value)
	if unset && d.target.Sentinels { // which stand for the dates that are all zero
		condition += fmt.Sprintf(" AND CAST(%s AS CHAR) NOT LIKE '0000-00-00%%'", value)
	}
	return m, condition
}
