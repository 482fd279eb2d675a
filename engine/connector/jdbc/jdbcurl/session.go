package jdbcurl

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/lazyregexp"
)

// Variable is an assignment of MySQL's parameter sessionVariables.
type Variable struct {
	Name  string // in lower case; that of a user variable starts with @
	Value string // SQL
}

// reserved are the variables of MySQL on which complete results, unchanged values and the ledger depend.
var reserved = set(`autocommit completion_type transaction_isolation tx_isolation unique_checks default_storage_engine storage_engine
	sql_select_limit sql_big_selects max_join_size sql_safe_updates sql_auto_is_null sql_notes max_error_count time_zone
	character_set_client character_set_connection character_set_results collation_connection
	net_read_timeout net_write_timeout max_execution_time max_statement_time idle_write_transaction_timeout query_timeout
	ob_query_timeout ob_trx_timeout ob_trx_idle_timeout`)

var assignment = lazyregexp.New(`(?is)^\s*(?:@@session\.|@@local\.|@@|session\s+)?(@?\w+)\s*:?=\s*(\S.*?)\s*$`)

// sessionVariables reads name=value,name=value. Its errors do not repeat the text: after a wrong separator, it may contain a password.
func (t *Target) sessionVariables(parameter, text string) error {
	parts, balanced := splitAssignments(text)
	if !balanced {
		return bad(parameter, "write name=value, separated by commas", "parameter %s has an invalid value", parameter)
	}
	for _, part := range parts {
		if strings.TrimSpace(part) == "" {
			continue
		}
		m := assignment.FindStringSubmatch(part)
		if m == nil {
			return bad(parameter, "write name=value, separated by commas", "parameter %s has an invalid value", parameter)
		}
		v := Variable{strings.ToLower(m[1]), m[2]}
		switch {
		case v.Name == "time_zone":
			t.Warnings = append(t.Warnings, "time_zone in sessionVariables is ignored; set serverTimezone instead")
			continue
		case reserved[v.Name]:
			t.Warnings = append(t.Warnings, fmt.Sprintf("%s in sessionVariables is ignored, because an exact copy depends on it", v.Name))
			continue
		case v.Name == "sql_mode":
			t.Warnings = append(t.Warnings, "sql_mode in sessionVariables applies only in part: sessions that write always have STRICT_ALL_TABLES and NO_AUTO_VALUE_ON_ZERO, "+
				"and none has EMPTY_STRING_IS_NULL or PAD_CHAR_TO_FULL_LENGTH. A sink keeps NO_BACKSLASH_ESCAPES only with query or custom_sql")
		}
		t.Variables = append(t.Variables, v)
	}
	return nil
}

// splitAssignments splits at commas and semicolons outside quotes and parentheses, and reports whether all of those are closed.
func splitAssignments(text string) (parts []string, balanced bool) {
	var quote byte
	depth, from := 0, 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '"':
			quote = c
		case c == '(':
			depth++
		case c == ')':
			depth--
		case depth == 0 && (c == ',' || c == ';'):
			parts, from = append(parts, text[from:i]), i+1
		}
	}
	return append(parts, text[from:]), quote == 0 && depth == 0
}

// optionSetting matches a setting among the options of PostgreSQL: -c name=value or --name=value. A backslash escapes a space.
var optionSetting = lazyregexp.New(`(?:^|\s)(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)`)

// Option returns the value that Options gives a setting of PostgreSQL, whose name is in lower case.
func (t *Target) Option(name string) (value string, given bool) {
	for _, m := range optionSetting.FindAllStringSubmatch(t.Options, -1) {
		if strings.ToLower(strings.ReplaceAll(m[1], "-", "_")) == name {
			value, given = m[2], true
		}
	}
	return value, given
}

// options reads the parameter of that name. A plus beside -c is an encoded space.
func (t *Target) options(parameter, text string) (err error) {
	t.Options = strings.NewReplacer("+-c+", " -c ", "-c+", "-c ", "+--", " --").Replace(text)
	if value, given := t.Option("timezone"); given {
		t.Zone, err = postgresZone(parameter, value)
	}
	return err
}

var postgresOffset = lazyregexp.New(`(?i)^(UTC|GMT)?([+-]?)(\d\d?)(?::([0-5]\d))?$`)

// postgresZone reads a time zone as PostgreSQL does: a plain number counts hours east of Greenwich, but UTC+8 and +08:00 are west of it.
func postgresZone(parameter, text string) (*time.Location, error) {
	if m := postgresOffset.FindStringSubmatch(text); m != nil {
		hours, _ := strconv.Atoi(m[3]) // the pattern has only digits there
		minutes, _ := strconv.Atoi(cmp.Or(m[4], "0"))
		seconds := hours*3600 + minutes*60
		if posix := m[1] != "" || m[4] != ""; posix != (m[2] == "-") {
			seconds = -seconds
		}
		return time.FixedZone(text, seconds), nil
	}
	if strings.EqualFold(text, "UTC") || strings.EqualFold(text, "GMT") {
		return time.UTC, nil
	}
	where, err := time.LoadLocation(text)
	if err != nil || text == "" || text == "Local" {
		return nil, bad(parameter, "write it as Asia/Shanghai or UTC", "%.40q is not a valid time zone", text)
	}
	return where, nil
}
