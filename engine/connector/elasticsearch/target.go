package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// target is the index of a sink, as a savemode.Target.
type target struct {
	*client
	name      string
	table     *record.Schema
	original  field // the mapping of the source, if the rows come unchanged from another index
	perRow    bool  // the name depends on the rows, and the server creates the indexes
	exclusive bool  // see bulk.Exclusive
}

func (t *target) Dataset(ctx context.Context) plugin.Dataset { return t.datasets(ctx, t.name)[0] }

func (t *target) Describe(ctx context.Context) (exists, hasRows bool, err error) {
	if t.perRow {
		return true, false, nil
	}
	var result struct{ Count int }
	t.refresh(ctx, t.name)
	if err = t.call(ctx, "GET", indexPath(t.name)+"/_count?terminate_after=1", nil, &result); endpoint.Status(err) == http.StatusNotFound {
		return false, false, nil
	}
	return true, result.Count > 0, err
}

func (t *target) Create(ctx context.Context) error { return t.create(ctx, nil) }

// create sends body, which may be nil, and adds a mapping only if no index template has supplied one.
func (t *target) create(ctx context.Context, body any) error {
	system, err := t.system(ctx)
	if err != nil {
		return err
	}
	switch err := t.call(ctx, "PUT", indexPath(t.name), body, nil); {
	case err != nil && (strings.Contains(err.Error(), "resource_already_exists_exception") || strings.Contains(err.Error(), "creates data streams only")):
		return nil
	case err != nil:
		return err
	}
	var created map[string]struct {
		Mappings struct {
			Properties map[string]field
			Templates  []any `json:"dynamic_templates"`
		}
	}
	if err := t.call(ctx, "GET", indexPath(t.name)+"/_mapping", nil, &created); err != nil || len(created[t.name].Mappings.Properties)+len(created[t.name].Mappings.Templates) > 0 {
		return err
	}
	if err = t.call(ctx, "PUT", indexPath(t.name)+"/_mapping", t.mapping(system), nil); err != nil {
		return errors.Join(fmt.Errorf("create the mapping: %w", err), t.Drop(ctx))
	}
	return nil
}

func (t *target) mapping(system string) mapping {
	vector := "float"
	major := 0
	minor := 0
	if _, err := fmt.Sscanf(system, "Elasticsearch %d.%d", &major, &minor); err == nil && major*100+minor >= 811 { // it takes the dimensions from the first document
		vector = "dense_vector"
	}
	m := mapping{Properties: map[string]field{}}
	for _, c := range t.table.Columns {
		f, copied := t.original.find(c.Name)
		if !copied {
			f = fieldFor(c.Type, vector)
		}
		if !copied && t.exclusive && c.Type.Kind.Integer() { // a mapping cannot follow a column that is widened
			f.Type = "long"
		}
		if c.Name != idField {
			m.Properties[c.Name] = f.withISODates()
			m.Meta.Columns = append(m.Meta.Columns, [2]string{c.Name, c.Type.Text()})
		}
	}
	return m
}

func (t *target) Drop(ctx context.Context) error {
	return t.call(ctx, "DELETE", indexPath(t.name), nil, nil)
}

// Truncate deletes by ID, which keeps the mapping, settings and aliases, and needs no optional module of the server.
func (t *target) Truncate(ctx context.Context) error {
	return t.deletes(ctx, func(deletes []bulk.Change) error {
		err := t.bulk(ctx, deletes)
		for _, d := range deletes {
			err = cmp.Or(err, d.Err)
		}
		return err
	})
}

// deletes passes a delete for each document to each, in pages that are not empty.
func (t *target) deletes(ctx context.Context, each func([]bulk.Change) error) error {
	return t.scroll(ctx, retry.Policy{Attempts: 1}, t.name, "5m", object{"size": 5000, "_source": false}, func(hits []hit) error {
		if len(hits) == 0 {
			return nil
		}
		deletes := make([]bulk.Change, len(hits))
		for i, h := range hits {
			document := object{"_index": h.Index, idField: h.ID}
			if h.Routing != "" {
				document["routing"] = h.Routing
			}
			action, _ := json.Marshal(object{"delete": document}) // only strings
			deletes[i] = bulk.Change{Key: keyOf(t.name, h.ID), Data: append(action, '\n')}
		}
		return each(deletes)
	})
}
