package elasticsearch

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// The server merges a row into _source and indexes the result, so a merge erases the fields that the mapping keeps out of _source.

// storage is the part of a mapping that decides which values are only indexed.
type storage struct {
	Source struct {
		Enabled            *bool
		Includes, Excludes []string
	} `json:"_source"`
	indexedField
}

func (d definition) storage() (s storage) {
	_ = json.Unmarshal(d.Mappings, &s) // as in definition.mapping
	return s
}

// indexedField is a field of a storage.
type indexedField struct {
	Type       string
	CopyTo     []string `json:"copy_to"`
	Properties map[string]indexedField
}

// omits reports whether _source lacks the field at a path.
func (s storage) omits(path string) bool {
	isDisabled := s.Source.Enabled != nil && !*s.Source.Enabled
	isIncluded := len(s.Source.Includes) == 0 || selects(s.Source.Includes, path)
	return isDisabled || !isIncluded || selects(s.Source.Excludes, path)
}

// selects reports whether any pattern matches a path or an object around it.
func selects(patterns []string, path string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		expression := strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")
		matches, _ := regexp.MatchString(`^`+expression+`(\.|$)`, path) // it is quoted
		return matches
	})
}

// erasable returns the fields that neither _source nor an input has, and that the server does not compute. Each has the query
// for the documents with a value in it, which is named after its path.
func (s storage) erasable(input *record.Schema) map[string]object {
	queries := map[string]object{}
	var copies []string
	var visit func(prefix string, parent indexedField, nested []string)
	visit = func(prefix string, parent indexedField, nested []string) {
		for name, f := range parent.Properties {
			path := prefix + name
			copies = append(copies, f.CopyTo...)
			switch {
			case f.Type == "nested":
				visit(path+".", f, slices.Concat([]string{path}, nested))
			case f.Type == "" || f.Type == "object":
				visit(path+".", f, nested)
			case f.Type != "alias" && f.Type != "constant_keyword" && s.omits(path) && !overwrites(input, path):
				queries[path] = havingValue(path, nested)
			}
		}
	}
	visit("", s.indexedField, nil)
	for _, path := range copies {
		delete(queries, path)
	}
	return queries
}

// havingValue returns the named query for a field. nested has the nested objects around it, from the innermost.
func havingValue(path string, nested []string) object {
	query := object{"exists": object{"field": path}}
	for _, around := range nested {
		query = object{"nested": object{"path": around, "query": query}}
	}
	return object{"bool": object{"filter": query, "_name": path}}
}

// overwrites reports whether the rows of an input decide the value at a path.
func overwrites(input *record.Schema, path string) bool {
	return fills(input, path) || slices.ContainsFunc(input.Columns, func(c record.Column) bool { return covers(c.Name, c.Type, path) })
}

// covers reports whether the value at one path decides that at another. A merge keeps the other members of a row.
func covers(own string, t record.Type, path string) bool {
	if !strings.HasPrefix(path+".", own+".") {
		return false
	}
	if t.Kind != record.Row || own == path {
		return true
	}
	return slices.ContainsFunc(t.Fields, func(member record.Field) bool { return covers(own+"."+member.Name, member.Type, path) })
}

// unstoredFields returns the erasable fields that have values in the indexes behind a name, sorted.
func (c *client) unstoredFields(ctx context.Context, name string, input *record.Schema) ([]string, error) {
	indexes, err := c.definitionsAt(ctx, indexPath(name)+"/_mapping")
	if err != nil && !retry.IsPermanent(err) { // a user may lack the privilege
		return nil, err
	}
	var paths []string
	for _, d := range indexes {
		queries := d.storage().erasable(input)
		if len(queries) > 0 {
			c.refresh(ctx, d.name)
		}
		for some := range slices.Chunk(slices.Sorted(maps.Keys(queries)), maxClauses) {
			filled, err := c.withValues(ctx, d.name, some, queries)
			if err != nil {
				return nil, err
			}
			paths = append(paths, filled...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// withValues returns those of some paths whose queries find sampled documents, or all if the server refuses the search.
func (c *client) withValues(ctx context.Context, index string, paths []string, queries map[string]object) (filled []string, _ error) {
	clauses := make([]object, len(paths))
	for i, path := range paths {
		clauses[i] = queries[path]
	}
	query := object{"bool": object{"should": clauses}}
	search := object{"size": sampledDocuments, "terminate_after": sampledDocuments, "query": query, "_source": false}
	var result struct {
		Hits struct {
			Hits []struct {
				Matched []string `json:"matched_queries"`
			}
		}
	}
	err := c.call(ctx, "POST", indexPath(index)+"/_search?allow_partial_search_results=false", search, &result)
	switch {
	case endpoint.Status(err) == http.StatusNotFound:
		return nil, nil
	case retry.IsPermanent(err):
		return paths, nil
	}
	for _, h := range result.Hits.Hits {
		filled = append(filled, h.Matched...)
	}
	return filled, err
}
