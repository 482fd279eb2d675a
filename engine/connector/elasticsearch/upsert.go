package elasticsearch

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const (
	// sampledDocuments is the number of documents in which a search looks for other fields.
	sampledDocuments = 100
	// maxClauses stays below the least limit that servers have for a query.
	maxClauses = 500
)

// Replacement implements plugin.ReplacingSink.
func (s *sink) Replacement(ctx context.Context, input *record.Schema, _ bool) (found plugin.Replacement, err error) {
	mayMerge := s.startMerging != nil || s.merge.Load()
	if !mayMerge || s.id == nil || s.Deletes() {
		return found, nil
	}
	index := indexColumn.ReplaceAllString(s.Name, "*")
	if mayBeAnyIndex := strings.Trim(index, "*") == ""; !mayBeAnyIndex {
		found.Unkept, err = s.target.unstoredFields(ctx, index, input)
	}
	if err != nil || s.startMerging == nil {
		return found, err
	}
	found.Merge = s.startMerging
	m, err := s.target.mappingOf(ctx, s.target.name)
	if err != nil && !retry.IsPermanent(err) { // a user may lack the privilege
		return found, err
	}
	mapped := slices.DeleteFunc(field{Properties: m.Properties}.names(), func(name string) bool { return fills(input, name) })
	queries := []object{{"match_all": object{}}} // for the fields that are not indexed
	for some := range slices.Chunk(mapped, maxClauses) {
		queries = append(queries, havingAny(m, some))
	}
	others := map[string]bool{}
	s.target.refresh(ctx, index)
	for _, query := range queries {
		err := s.target.findOthers(ctx, index, query, input, others)
		switch {
		case endpoint.Status(err) == http.StatusNotFound:
			return found, nil
		case retry.IsPermanent(err):
			found.Erased = mapped
			return found, nil
		case err != nil:
			return found, err
		}
	}
	found.Erased = slices.Sorted(maps.Keys(others))
	return found, nil
}

// fills reports whether an input has a column for a field, or for a part of it.
func fills(input *record.Schema, name string) bool {
	return slices.ContainsFunc(input.Columns, func(c record.Column) bool { return c.Name == name || strings.HasPrefix(c.Name, name+".") })
}

// havingAny returns the query for the documents with a value in any of some fields.
func havingAny(m mapping, names []string) object {
	clauses := make([]object, len(names))
	for i, name := range names {
		clauses[i] = object{"exists": object{"field": name}}
		if m.Properties[name].Type == "nested" {
			clauses[i] = object{"nested": object{"path": name, "query": object{"match_all": object{}}, "ignore_unmapped": true}}
		}
	}
	return object{"bool": object{"filter": object{"bool": object{"should": clauses}}}}
}

// findOthers adds to others the fields that have a value in some of the documents that a query finds, and that an input lacks.
func (t *target) findOthers(ctx context.Context, index string, query object, input *record.Schema, others map[string]bool) error {
	search := object{"size": sampledDocuments, "terminate_after": sampledDocuments, "query": query, "_source": object{"excludes": input.Names()}}
	var result struct {
		Hits struct {
			Hits []struct {
				Source map[string]json.RawMessage `json:"_source"`
			}
		}
	}
	err := t.call(ctx, "POST", indexPath(index)+"/_search", search, &result)
	for _, h := range result.Hits.Hits {
		for name, value := range h.Source {
			if string(value) != "null" && !fills(input, name) {
				others[name] = true
			}
		}
	}
	return err
}

// appendWithoutAbsent appends a valid JSON value without the nulls that stand for absent fields.
func appendWithoutAbsent(dst, value []byte, absent record.Absent) []byte {
	switch {
	case absent != nil && value[0] == '{':
		dst = append(dst, '{')
		_, _ = textvalue.JSONMembers(value, 0, func(name, member []byte) error {
			if member[0] != 'n' || !absent.Lacks(string(name)) {
				dst = append(textvalue.AppendJSONString(dst, string(name)), ':')
				dst = append(appendWithoutAbsent(dst, member, absent[string(name)]), ',')
			}
			return nil
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), '}')
	case absent != nil && value[0] == '[':
		dst = append(dst, '[')
		index := 0
		_ = textvalue.JSONElements(value, func(element []byte) error {
			dst = append(appendWithoutAbsent(dst, element, absent[strconv.Itoa(index)]), ',')
			index++
			return nil
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), ']')
	}
	return append(dst, value...)
}
