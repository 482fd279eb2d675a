package mongodb

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

// A collection keeps its document.Encoding, because an upsert finds a key only in the form in which it is stored.
//
// An index records that a collection has native types. It is sparse and on a field that no document has, so it stays empty.
// It needs no privilege beyond readWrite, appears together with a new collection, follows a rename or a backup, and ends
// with a drop. The sink creates it only in an empty collection, before any writer of the job has read it.
//
// The forms of single fields come from a sample, which the job takes before the save modes and keeps in its notes.

// nativeIndex is the name of that index, and of its field.
const nativeIndex = "_seikan_native_types"

// The size of the sample at each end of a collection.
const formDocuments, formBytes = 1000, 2 << 20

// marking is what the indexes of a collection say about its encoding.
type marking int

const (
	unmarked marking = iota
	marked
	absent // the collection does not exist
	hidden // the user may not list indexes, or the collection is a view
)

func (t *target) marking(ctx context.Context) (marking, error) {
	var indexes []mongo.IndexSpecification
	err := t.server.Do(ctx, func(c Client) (err error) {
		indexes, err = t.in(c).Indexes().ListSpecifications(ctx)
		return err
	})
	switch {
	case isRefusal(err):
		return hidden, nil
	case err != nil:
		return hidden, err
	case slices.ContainsFunc(indexes, func(index mongo.IndexSpecification) bool { return index.Name == nativeIndex }):
		return marked, nil
	case len(indexes) == 0:
		return absent, nil
	}
	return unmarked, nil
}

// mark adds nativeIndex together with others, and creates the collection if it is missing. If the server refuses, the
// collection has the old encoding.
func (t *target) mark(ctx context.Context, others ...mongo.IndexModel) error {
	index := mongo.IndexModel{Keys: bson.M{nativeIndex: 1}, Options: options.Index().SetName(nativeIndex).SetSparse(true)}
	err := t.server.Do(ctx, func(c Client) error {
		_, err := t.in(c).Indexes().CreateMany(ctx, append(others, index))
		return err
	})
	if isRefusal(err) {
		return nil
	}
	return err
}

// isRefusal reports whether the server would answer a request with the same error again.
func isRefusal(err error) bool {
	_, answered := errors.AsType[mongo.ServerError](err)
	return answered && retry.IsPermanent(err)
}

// storedForms returns the forms that the collection has for the texts of a table, as far as the user may read it.
func (t *target) storedForms(ctx context.Context, table *record.Schema, key []string) (map[string]document.Forms, error) {
	columns := slices.DeleteFunc(document.Undecided(table), func(c record.Column) bool { return isPath(c.Name) })
	if len(columns) == 0 {
		return nil, nil
	}
	e := document.Encoding{Stored: map[string]document.Forms{}}
	projection := bson.M{}
	for _, c := range columns {
		projection[c.Name] = 1
	}
	observe := func(filter bson.M, direction, limit int) error {
		find := options.Find().SetProjection(projection).SetLimit(int64(limit)).SetBatchSize(100)
		if len(filter) == 0 {
			find.SetSort(bson.M{"$natural": direction})
		}
		err := t.server.Do(ctx, func(c Client) error {
			cursor, err := t.in(c).Find(ctx, filter, find)
			if err != nil {
				return err
			}
			defer Release(cursor.Close)
			for size := 0; size < formBytes && cursor.Next(ctx); size += len(cursor.Current) {
				e.Observe(columns, cursor.Current)
			}
			return cursor.Err()
		})
		if isRefusal(err) {
			return nil
		}
		return err
	}
	for _, direction := range []int{1, -1} {
		if err := observe(bson.M{}, direction, formDocuments); err != nil {
			return nil, err
		}
	}
	for _, name := range key { // an earlier release may have added a few keys as text, and must find these again
		for _, pattern := range e.Stored[name].TextPatterns() {
			if err := observe(bson.M{name: bson.Regex{Pattern: pattern}}, 1, 1); err != nil {
				return nil, err
			}
		}
	}
	return e.Stored, nil
}

// TakesInstants implements plugin.InstantTarget.
func (s *sink) TakesInstants(ctx context.Context, _ []string) (bool, error) {
	state, err := s.target.marking(ctx)
	return state == marked || state == absent, err
}

// wantsNative reports whether the sink gives a new collection native types. It adds no index where these change nothing.
func (s *sink) wantsNative() bool {
	mayGetColumns := s.job.Captured && !slices.ContainsFunc(s.table.Columns, document.Completes)
	return s.job.NativeTypes && (mayGetColumns || document.Varies(s.table))
}

// followsForms reports whether all writers of the job, now and before a restore, fill fields in their stored forms.
func (s *sink) followsForms() bool { return s.job.Has(release.DocumentForms) && !s.job.OldDefaults }

func (s *sink) formsNote(task plugin.Task) notekey.Key {
	return notekey.MongoDBForms(task.Action, s.table.Table(), s.Name)
}

// keepEncoding decides on the encoding of the target before the save modes, which may delete what shows it.
func (s *sink) keepEncoding(ctx context.Context, task plugin.Task) error {
	state, err := s.target.marking(ctx)
	if err != nil {
		return err
	}
	if state == marked && !s.job.Has(release.DocumentForms) && document.Varies(s.table) {
		const text = "collection %s has native types, which nodes of 0.2.0 cannot write; upgrade all nodes"
		return retry.Permanent(fmt.Errorf(text, s.Name))
	}
	s.target.native.Store(state == marked || (state == absent && s.wantsNative()))
	if state == absent {
		return nil
	}
	if state == unmarked && s.wantsNative() && !task.DryRun {
		if err := s.target.markIfUnused(ctx); err != nil {
			return err
		}
	}
	if task.Notes == nil || !s.followsForms() {
		return nil
	}
	forms, err := s.target.storedForms(ctx, s.table, s.keys)
	if err != nil || len(forms) == 0 {
		return err
	}
	text, err := json.Marshal(forms)
	if err != nil {
		return err
	}
	return task.Notes.Set(ctx, s.formsNote(task), string(text))
}

// markIfUnused marks a collection that has no documents, unless a validator may insist on the old encoding.
func (t *target) markIfUnused(ctx context.Context) error {
	var found *Collection
	err := t.server.Do(ctx, func(c Client) (err error) {
		found, err = Lookup(ctx, c, t.path)
		return err
	})
	if isRefusal(err) { // a user who may not list collections cannot see a validator
		return nil
	}
	if found == nil || found.Derived || found.options.Lookup("validator").Type != 0 {
		return err
	}
	if _, hasRows, err := t.Describe(ctx); err != nil || hasRows {
		return err
	}
	t.native.Store(true)
	return t.mark(ctx)
}

// encodingOf returns the encoding of the collection that a writer fills. If that is missing, the first write would create it.
func (s *sink) encodingOf(ctx context.Context, task plugin.Task, filled *target) (e document.Encoding, err error) {
	e = s.encoding
	state, err := filled.marking(ctx)
	if err == nil && state == absent && s.wantsNative() {
		if err := filled.mark(ctx); err != nil {
			return e, err
		}
		state, err = filled.marking(ctx)
	}
	e.Native = state == marked
	if err != nil || !s.followsForms() {
		return e, err
	}
	noted := ""
	if task.Notes != nil {
		if noted, err = task.Notes.Get(ctx, s.formsNote(task)); err != nil {
			return e, err
		}
	}
	if noted != "" {
		return e, retry.Permanent(json.Unmarshal([]byte(noted), &e.Stored))
	}
	e.Stored, err = s.target.storedForms(ctx, s.table, s.keys)
	return e, err
}

// Limits implements plugin.LimitedSink.
func (s *sink) Limits(_ context.Context, _ plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	limits := make([]fit.Limits, len(input.Columns))
	for i, c := range input.Columns {
		limits[i] = s.encoding.Limits(c)
	}
	return limits, nil
}

// ReadAs makes the source of a sink's ReadBack undo the conversions of that sink, whose input and key it is given.
func (s *Source) ReadAs(ctx context.Context, input *record.Schema, key []string) error {
	t := s.tables[s.Tables()[0].Table()]
	written := &target{server: s.server, path: t.Path}
	state, err := written.marking(ctx)
	if err != nil {
		return err
	}
	e := document.Encoding{Native: state == marked, Key: key}
	if e.Stored, err = written.storedForms(ctx, input, key); err != nil {
		return err
	}
	columns := slices.Clone(t.schema.Columns)
	for i, c := range input.Columns {
		columns[i].Source = e.Source(input, c)
		if e.Native {
			columns[i].Zone = c.TextZone()
		} else {
			columns[i].LocalZone = c.LocalZone
		}
	}
	t.schema = t.schema.WithColumns(columns)
	s.zone = e.Zone()
	s.Readings[0] = scan.Typed(t.schema)
	return nil
}
