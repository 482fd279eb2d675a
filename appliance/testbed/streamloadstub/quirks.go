package streamloadstub

import (
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-mysql-org/go-mysql/mysql"
)

// This file has behavior that a client of MySQL would not expect. The cited files are in the repositories apache/doris,
// apache/doris-website and StarRocks/starrocks.

// replicaError is the answer to a load while a backend is down. Both products have it in
// OlapTableSink.java, createLocation; apache/doris#27854 shows that Doris calls it an ANALYSIS_ERROR.
func (s *Server) replicaError() error {
	return errors.New(s.either(
		"[ANALYSIS_ERROR]TStatus: errCode = 3, detailMessage = tablet 10023 alive replica num 0 < load required replica num 1",
		"Tablet lost replicas. Check if any backend is down or not. tablet_id: 10023, backends: 10001"))
}

// admit reports whether a row or delete takes effect, which needs at least the stored value in a column. Null is the least.
//
//   - Doris, docs/data-operate/delete/batch-delete-manual.md, example 4: a query takes the row with the greatest value, and
//     then hides it if it is a delete. Until a base compaction, a delete thus also defeats later rows with smaller values.
//   - StarRocks, docs/en/loading/Load_to_Primary_Key_tables.md, Conditional updates. Deletes have no condition.
func (t *table) admit(tx *sql.Tx, row change, sequence string) bool {
	marks, key := row.arguments(t.key)
	id := fmt.Sprintf("%#v", key)
	stored := t.tombstones[id]
	find := fmt.Sprintf("SELECT %s FROM %s WHERE (%s) = (%s)", quote(sequence), t.stored(), quote(t.key...), marks)
	_ = tx.QueryRow(find, key...).Scan(&stored) // without a row, the tombstone counts
	wins := false
	_ = tx.QueryRow("SELECT ?1 IS NULL OR IFNULL(?1 <= ?2, 0)", stored, row.values[sequence]).Scan(&wins) // the statement is valid
	if !wins {
		return false
	}
	delete(t.tombstones, id)
	if row.deleted {
		if t.tombstones == nil {
			t.tombstones = map[string]any{}
		}
		t.tombstones[id] = row.values[sequence]
	}
	return true
}

var (
	nested     = []string{"array", "map", "struct"}
	escapePair = regexp.MustCompile(`\\.`)
	quotedList = regexp.MustCompile(`\\"[^"]*[:,]`)
)

// reparse returns what Doris stores for the JSON of a nested value. It drops the backslash of each escape sequence, so that
// a line break becomes n (be/src/vec/data_types/serde/data_type_string_serde.h, escape_string). Before apache/doris#61995,
// it nulls a map in which a separator follows an escaped quote.
func (c column) reparse(text string) any {
	if c.base == "map" && quotedList.MatchString(text) {
		return nil
	}
	return escapePair.ReplaceAllStringFunc(text, func(pair string) string {
		if pair == `\"` || pair == `\\` { // the stand-in stores JSON
			return pair
		}
		return pair[1:]
	})
}

// The marks in the SQLite type of a column.
const (
	// sentAsNull: Doris, be/src/vec/data_types/serde/data_type_bitmap_serde.cpp, _write_column_to_mysql; StarRocks,
	// be/src/column/object_column.cpp, put_mysql_row_buffer. The stand-in assumes the same of Doris's HLL and QUANTILE_STATE.
	sentAsNull = "_NULLED"
	// unordered: Doris, CheckAfterRewrite.java, checkMetricTypeIsUsedCorrectly, with Type.java, isOnlyMetricType; StarRocks,
	// Type.java, canOrderBy. The stand-in also refuses arrays for StarRocks, which sorts some.
	unordered = "_UNORDERED"
)

// restrictions returns the marks of a column.
func (c column) restrictions() string {
	switch {
	case slices.Contains([]string{"bitmap", "hll", "percentile", "quantile_state"}, c.base):
		return sentAsNull + unordered
	case slices.Contains(nested, c.base), c.base == "json", c.base == "varbinary":
		return unordered
	}
	return ""
}

var orderedQuery = regexp.MustCompile(`(?s)^.*?( FROM .*) ORDER BY (.*?)( LIMIT \d+)?$`)

// checkOrder refuses a query that sorts by a column with the mark unordered.
func (s *Server) checkOrder(statement string) error {
	m := orderedQuery.FindStringSubmatch(statement)
	if m == nil {
		return nil
	}
	terms, err := s.db.Query(s.translate("SELECT " + m[2] + m[1] + " LIMIT 0"))
	if err != nil { // the terms are more than expressions
		return nil
	}
	defer terms.Close()
	types, err := terms.ColumnTypes()
	if slices.ContainsFunc(types, func(t *sql.ColumnType) bool { return strings.Contains(t.DatabaseTypeName(), unordered) }) {
		return errors.New(s.either("Doris hll, bitmap, array, map, struct, jsonb column must use with specific function",
			"Type (nested) percentile/hll/bitmap/json/struct/map not support order-by"))
	}
	return err
}

// serverOffset is that of Asia/Shanghai, the default of StarRocks. The zone of a session applies to functions, and not to
// stored values: Doris, docs/admin-manual/cluster-management/time-zone.md; StarRocks, docs/en/administration/management/timezone.md.
const serverOffset = 8 * time.Hour

var (
	setZone       = grammar(`SET time_zone = '([-+]\d\d:\d\d)'$`)
	setHidden     = grammar(`SET show_hidden_columns = (\w+)$`)
	zonedCall     = regexp.MustCompile(`(?i)\bnow\(\)|\bfrom_unixtime\((\d+)\)`)
	findTombstone = grammar(`SELECT 1 FROM @name\.@name WHERE __DORIS_DELETE_SIGN__ = 1 LIMIT 1$`)
)

// set applies the settings that change results.
func (s *session) set(statement string) {
	if m := setZone.FindStringSubmatch(statement); m != nil {
		s.offset, _ = time.ParseDuration(strings.Replace(m[1], ":", "h", 1) + "m") // the pattern has checked it
	}
	if m := setHidden.FindStringSubmatch(statement); m != nil {
		s.showsHidden = m[1] == "true"
	}
}

// selectRows answers a SELECT.
func (s *session) selectRows(statement string) (*mysql.Result, error) {
	// Deleted rows show only with show_hidden_columns: Doris, docs/data-operate/delete/batch-delete-manual.md, Note.
	if m := findTombstone.FindStringSubmatch(statement); m != nil && s.doris {
		if t := s.tables[bare(m[1])+"."+bare(m[2])]; t != nil && s.showsHidden && len(t.tombstones) > 0 {
			return textResult("1", [][]any{{1}}), nil
		}
		return textResult("1", nil), nil
	}
	for _, t := range s.tables {
		if strings.Contains(statement, quote(t.database)+"."+quote(t.name)) && s.strikes(t.name, UnreadableReplica) {
			// As in apache/doris#55754 and StarRocks/starrocks#7679.
			return nil, mysql.NewError(mysql.ER_UNKNOWN_ERROR, "Failed to get scan range, no queryable replica found in tablet: 10023")
		}
	}
	statement = zonedCall.ReplaceAllStringFunc(statement, func(call string) string {
		at := time.Now()
		if seconds, err := strconv.ParseInt(zonedCall.FindStringSubmatch(call)[1], 10, 64); err == nil {
			at = time.Unix(seconds, 0)
		}
		return at.UTC().Add(s.offset).Format("'" + time.DateTime + "'")
	})
	statement = strings.NewReplacer("@@max_allowed_packet", "1048576", "@@sql_mode", "''").Replace(statement)
	// The stand-in stores states as the texts of these functions. See their pages in docs/sql-manual/sql-functions of Doris,
	// and docs/en/sql-reference/sql-functions of StarRocks.
	const asText = "('' || "
	statement = strings.ReplaceAll(statement, "bitmap_to_string(", asText)
	if s.doris {
		statement = strings.ReplaceAll(statement, "hll_to_base64(", asText)
	}
	if err := s.checkOrder(statement); err != nil {
		return nil, err
	}
	return s.query(statement)
}
