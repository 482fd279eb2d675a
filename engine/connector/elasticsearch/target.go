package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// target is the index of a sink, as a savemode.Target.
type target struct {
	*client
	log       *slog.Logger
	report    report.Reporter
	name      string
	table     *record.Schema
	origin    *origin  // nil unless the rows come from another index
	upgraded  bool     // no writer of release 0.2.0, which sends all dates in ISO 8601, takes part
	encoding  encoding // of the index that Create makes
	perRow    bool     // the name depends on the rows, and the server creates the indexes
	exclusive bool     // see bulk.Exclusive
	idColumns []string // the columns that make up the ID of a document

	aliased func() bool // whether Create makes an alias; it may be nil
	alias   string      // that create gives the index, or ""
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

func (t *target) Create(ctx context.Context) error {
	if t.aliased != nil && t.aliased() {
		if created, err := t.createAliased(ctx); created || err != nil {
			return err
		}
	}
	return t.create(ctx, nil)
}

// create makes the index with some flat settings, and adds a mapping only if no index template has supplied one.
func (t *target) create(ctx context.Context, settings object) error {
	system, err := t.system(ctx)
	if err != nil {
		return err
	}
	e := t.encoding
	e.whole = e.whole && t.upgraded && t.origin != nil
	var originals []blueprint
	if e.whole {
		if originals, err = t.originalsFor(ctx); err != nil {
			return err
		}
	}
	if isNew, err := t.createEmpty(ctx, settings, settingsOf(originals)); !isNew {
		return err
	}
	var created map[string]definition
	if err := t.call(ctx, "GET", indexPath(t.name)+"/_mapping", nil, &created); err != nil || created[t.name].hasFields() {
		return err
	}
	wanted, err := t.mapping(system, e)
	if err == nil {
		err = t.putMapping(ctx, wanted, originals)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("create the mapping: %w", err), t.call(ctx, "DELETE", indexPath(t.name), nil, nil))
	}
	t.announceSubfields(wanted)
	t.reportUncopied(ctx, originals)
	return nil
}

// originalsFor returns the indexes that the new index is to be a copy of. It returns none if a template has a mapping for it.
func (t *target) originalsFor(ctx context.Context) ([]blueprint, error) {
	template, err := t.definitionOf(ctx, t.name)
	if err != nil && !retry.IsPermanent(err) { // a user may lack the privilege
		return nil, err
	}
	if template.hasFields() {
		return nil, nil
	}
	return t.origin.blueprints(ctx)
}

// createEmpty omits the copied settings if the server refuses them, as it does if it lacks a plugin.
func (t *target) createEmpty(ctx context.Context, settings, copied object) (isNew bool, _ error) {
	all := object{}
	maps.Copy(all, copied)
	maps.Copy(all, settings)
	var body any
	if len(all) > 0 {
		body = object{"settings": all}
	}
	if t.alias != "" {
		body = object{"settings": all, "aliases": object{t.alias: object{}}}
	}
	switch err := t.call(ctx, "PUT", indexPath(t.name), body, nil); {
	case err == nil:
		return true, nil
	case strings.Contains(err.Error(), "resource_already_exists_exception") || strings.Contains(err.Error(), "creates data streams only"):
		return false, nil
	case len(copied) > 0 && endpoint.Status(err) == http.StatusBadRequest:
		t.log.Warn("the server refuses the settings of the source index", "index", t.name, "error", err)
		return t.createEmpty(ctx, settings, nil)
	default:
		return false, err
	}
}

// putMapping maps the index as a copy of the originals if there are any and the server accepts that, and otherwise as plain says.
func (t *target) putMapping(ctx context.Context, plain mapping, originals []blueprint) error {
	path := indexPath(t.name) + "/_mapping"
	if len(originals) > 0 {
		err := t.call(ctx, "PUT", path, t.origin.copyOf(originals, t.table, plain), nil)
		if endpoint.Status(err) != http.StatusBadRequest {
			return err
		}
		t.log.Warn("the server refuses the mapping of the source index, so the fields keep only their types", "index", t.name, "error", err)
	}
	return t.call(ctx, "PUT", path, plain, nil)
}

// announceSubfields names the new fields whose microseconds a search finds only in their subfield. Nothing is lost, so
// that is no difference.
func (t *target) announceSubfields(created mapping) {
	var names []string
	for _, c := range t.table.Columns {
		if created.Properties[c.Name].declared() == preciseDate {
			names = append(names, c.Name)
		}
	}
	if names != nil {
		report.LogStep(t.log, "a date field compares milliseconds; search its subfield nanos for all digits of the times since 1970",
			"index", cmp.Or(t.alias, t.name), "fields", strings.Join(names, ", "))
	}
}

// Drop leaves the encoding of the index to the one that Create makes next.
func (t *target) Drop(ctx context.Context) error {
	old, err := t.mappingOf(ctx, t.name)
	if err != nil && !retry.IsPermanent(err) { // a user may lack the privilege
		return err
	}
	t.encoding = old.successor()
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
