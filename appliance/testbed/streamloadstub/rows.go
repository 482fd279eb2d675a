package streamloadstub

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// change is a loaded row, with its values by column.
type change struct {
	values  object
	deleted bool
}

// records splits a body into the texts of its fields, without those that are null.
func (s *Server) records(h http.Header, body []byte, fields []string) (out []map[string]string, _ error) {
	if !strings.EqualFold(h.Get("format"), "json") {
		delimiter := cmp.Or(h.Get(s.either("line_delimiter", "row_delimiter")), "\n")
		for line := range strings.SplitSeq(strings.TrimSuffix(string(body), delimiter), delimiter) {
			texts := strings.Split(line, cmp.Or(h.Get("column_separator"), "\t"))
			record := map[string]string{}
			if len(texts) != len(fields) {
				return nil, errors.New("the number of values does not match the columns")
			}
			for i, text := range texts {
				if text != `\N` {
					record[fields[i]] = text
				}
			}
			out = append(out, record)
		}
		return out, nil
	}
	switch byLine := s.doris && h.Get("read_json_by_line") == "true"; {
	case byLine:
		body = fmt.Appendf(nil, "[%s]", bytes.ReplaceAll(bytes.TrimSpace(body), []byte("\n"), []byte(",")))
	case len(body) > 100<<20 && (s.doris || h.Get("ignore_json_size") != "true"):
		return nil, errors.New("the size of this batch exceeds the max size of JSON data")
	case h.Get("strip_outer_array") != "true":
		body = fmt.Appendf(nil, "[%s]", body)
	}
	var objects []map[string]json.RawMessage
	err := json.Unmarshal(body, &objects)
	for _, members := range objects {
		record := map[string]string{}
		for name, raw := range members {
			text := string(raw)
			if number, err := strconv.ParseFloat(text, 64); err == nil && strings.Contains(text, ".") {
				text = strconv.FormatFloat(number, 'g', -1, 64) // digits beyond a double are lost
			}
			_ = json.Unmarshal(raw, &text)
			if string(raw) != "null" { // only a string changes text
				record[name] = text
			}
		}
		out = append(out, record)
	}
	return out, err
}

// parse returns the good rows of a load, and why the others are filtered. As on a real server, unknown fields are ignored.
func (s *Server) parse(t *table, h http.Header, body []byte) (rows []change, reasons []string, _ error) {
	fields := identifiers(h.Get("columns"))
	marker := s.either("__DORIS_DELETE_SIGN__", "__op")
	if fields == nil {
		fields = append(t.names(), identifiers(s.either(h.Get("hidden_columns"), ""))...)
	}
	marked := slices.Contains(fields, marker)
	partial := h.Get(s.either("partial_columns", "partial_update")) == "true"
	switch {
	case (marked || partial) && t.model != s.either("UNIQUE", "PRIMARY"):
		return nil, nil, errors.New("this table has neither deletes nor partial updates")
	case marked && !s.doris && fields[len(fields)-1] != marker:
		return nil, nil, errors.New("__op must be the last column")
	case strings.Contains(h.Get("columns"), "="), h.Get("where")+h.Get("jsonpaths")+h.Get("function_column.sequence_col") != "":
		return nil, nil, errors.New("the stand-in does not support expressions and conditions")
	}
	records, err := s.records(h, body, fields)
	for _, record := range records {
		row := change{object{}, marked && record[marker] == "1"}
		reason := ""
		for _, c := range t.columns {
			text, given := record[c.name]
			if listed := slices.Contains(fields, c.name); !listed && partial {
				continue
			} else if !listed {
				text, given = c.fallback.String, c.fallback.Valid
			}
			value, valid := c.cast(text)
			if !given || !valid {
				value = nil
			}
			row.values[c.name] = value
			if s.doris && value != nil && slices.Contains(nested, c.base) {
				row.values[c.name] = c.reparse(text)
			}
			if value == nil && (c.notNull || (given && h.Get("strict_mode") == "true")) {
				reason = fmt.Sprintf("column(%s) value is incorrect", c.name)
			}
		}
		if t.partitionColumn != "" && !slices.Contains(t.partitionValues, record[t.partitionColumn]) {
			reason = "no partition for this tuple"
		}
		if reason == "" {
			rows = append(rows, row)
		} else {
			reasons = append(reasons, fmt.Sprintf("Reason: %s. src line %.200s", reason, fmt.Sprint(record)))
		}
	}
	return rows, reasons, err
}

var integerBits = map[string]int{"tinyint": 8, "smallint": 16, "int": 32, "bigint": 64}

// cast returns the stored form of a text. It rounds silently.
func (c column) cast(text string) (any, bool) {
	switch c.base {
	case "boolean":
		v, err := strconv.ParseBool(text)
		return v, err == nil
	case "tinyint", "smallint", "int", "bigint":
		v, err := strconv.ParseInt(text, 10, integerBits[c.base])
		return v, err == nil
	case "float", "double":
		v, err := strconv.ParseFloat(text, 64)
		return v, err == nil && !math.IsNaN(v) && !math.IsInf(v, 0)
	case "decimal", "largeint":
		v, ok := new(big.Rat).SetString(text)
		if !ok {
			return nil, false
		}
		whole, _, _ := strings.Cut(strings.TrimLeft(v.FloatString(c.scale), "-0"), ".")
		return v.FloatString(c.scale), len(whole) <= cmp.Or(c.size, 39)-c.scale
	case "date", "datetime":
		v, err := time.Parse(time.DateTime[:min(max(len(text), len(time.DateOnly)), len(time.DateTime))], text)
		if c.base == "date" {
			return v.Format(time.DateOnly), err == nil
		}
		return v.Round(time.Duration(math.Pow10(9 - c.scale))).Format(time.DateTime + ".999999"), err == nil
	case "json", "array", "map", "struct":
		return text, json.Valid([]byte(text))
	}
	return text, len(text) <= cmp.Or(c.size, 1<<20)
}

// apply stores the rows of a load. sequence is the column that decides which row wins, or "".
func (s *Server) apply(t *table, rows []change, sequence string) error {
	tx, err := s.db.Begin()
	if err != nil {
		return err
	}
	for _, row := range rows {
		if sequence != "" && !t.admit(tx, row, sequence) {
			continue
		}
		columns := slices.Sorted(maps.Keys(row.values))
		format := "INSERT INTO %s (%s) VALUES (%s) ON CONFLICT DO UPDATE SET (%[2]s) = (%[3]s)"
		if row.deleted {
			columns = t.key
			format = "DELETE FROM %s WHERE (%s) = (%s)"
		}
		marks, values := row.arguments(columns)
		if _, err := tx.Exec(fmt.Sprintf(format, t.stored(), quote(columns...), marks), values...); err != nil {
			return errors.Join(err, tx.Rollback())
		}
	}
	return tx.Commit()
}

// arguments returns a list of parameters for some columns, and their values.
func (row change) arguments(columns []string) (list string, values []any) {
	var marks []string
	for i, name := range columns {
		values = append(values, row.values[name])
		marks = append(marks, fmt.Sprint("?", i+1))
	}
	return strings.Join(marks, ","), values
}
