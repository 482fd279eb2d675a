package mongodb

import (
	"context"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	mixedTypes = "mixed-types"
	jsonFields = "json-fields"
	usualForm  = "usual"
)

// FormOptions are the options for Reading.ChooseForms.
var FormOptions = []option.Option{
	{Key: mixedTypes, Group: option.Reading, Since: "0.3.0", Type: option.Enum, Choices: []string{"json", usualForm}, Default: "json",
		Doc: "Column of an inferred field with several types. With `json`, all its values are Extended JSON. " +
			"With `usual`, it has the type of most values, and `_extra_fields` has the others. Do not change it for an existing target."},
	{Key: jsonFields, Group: option.Reading, Since: "0.3.0", Type: option.List,
		Doc: "Fields to which `mixed-types = usual` does not apply, as `database.collection.field`."},
}

// ChooseForms applies FormOptions.
func (r *Reading) ChooseForms(opts *option.Values) {
	r.usual = opts.String(mixedTypes) == usualForm
	r.jsonFields = opts.List(jsonFields)
}

// withUsualForms replaces inferred columns by those of t.usual, as far as the options ask for that.
func (s *Source) withUsualForms(t *table, inferred []record.Column) (columns []record.Column) {
	for _, c := range inferred {
		i := slices.IndexFunc(t.usual, func(usual record.Column) bool { return usual.Name == c.Name })
		switch {
		case i < 0 || !s.reading.usual || slices.Contains(s.reading.jsonFields, t.Path.String()+"."+c.Name):
			columns = append(columns, c)
		case t.usual[i].Type.Kind != record.Null:
			columns = append(columns, t.usual[i])
		case !s.reading.Grows: // otherwise its first value adds the column
			columns = append(columns, c)
		}
	}
	return columns
}

var _ plugin.DocumentSource = (*Source)(nil)

// UsualColumns returns the inferred columns of a table that mixed-types = usual would change.
func (s *Source) UsualColumns(table string) []record.Column { return s.tables[table].usual }

// Respellings returns the key column of a table, and document.Sample.Respellings if its columns were inferred.
func (s *Source) Respellings(table string) (column string, others map[string][]string) {
	if t := s.tables[table]; t != nil {
		others = t.respellings
	}
	return document.ID, others
}

// HasJSONForm is document.HasJSONForm.
func (*Source) HasJSONForm(usual, stored record.Column, texts []string) bool {
	return document.HasJSONForm(usual, stored, texts)
}

// grows reports whether the columns of a table follow its documents.
func (s *Source) grows(t *record.Schema) bool {
	return s.reading.Grows && s.reading.Declared(t.Path) == nil
}

// Growth returns the growth of a table from one of its definitions, or nil if its columns are fixed. It queries the server within ctx.
func (s *Source) Growth(ctx context.Context, t *record.Schema) *document.Growth {
	if !s.grows(t) {
		return nil
	}
	g := document.NewGrowth(t)
	if g != nil {
		g.Exceeds = func(field string, magnitude float64, exact bool) (bool, error) {
			return s.exceeds(ctx, t.Path, field, magnitude, exact)
		}
	}
	return g
}

// exceeds is document.Growth.Exceeds. It may scan the collection, so it remembers the numbers that prevent a change.
func (s *Source) exceeds(ctx context.Context, path record.TablePath, field string, magnitude float64, exact bool) (found bool, err error) {
	question := fmt.Sprint(path, "\x00", field, "\x00", magnitude)
	if _, known := s.exceeded.Load(question); known {
		return true, nil
	}
	above, below := bson.M{"$gte": magnitude}, bson.M{"$lte": -magnitude}
	if exact {
		above["$type"], below["$type"] = "long", "long"
	}
	query := bson.D{
		{Key: "filter", Value: bson.M{"$or": bson.A{bson.M{field: above}, bson.M{field: below}}}},
		{Key: "projection", Value: byID},
		{Key: "limit", Value: 1},
	}
	err = s.server.Do(ctx, func(c Client) error {
		return s.find(ctx, c, &table{Collection: Collection{Path: path}}, query, func(bson.Raw) error {
			found = true
			s.exceeded.Store(question, true)
			return nil
		})
	})
	return found, err
}

// Survey implements cdc.GrowingCapture. It reads all documents.
func (s *Source) Survey(ctx context.Context, planned, target *record.Schema) (*record.Schema, error) {
	g := s.Growth(ctx, planned)
	if g == nil {
		return planned, nil
	}
	if target != nil {
		g = s.Growth(ctx, document.Stored(planned, target))
		g.Allows = func(field string) bool { return target.Index(field) >= 0 }
	}
	t := s.tables[planned.Table()]
	err := s.server.Do(ctx, func(c Client) error {
		return s.find(ctx, c, t, s.query(t, bounds{}), func(doc bson.Raw) error { return g.Add(doc) })
	})
	if target != nil {
		return document.Stored(g.Table(), target), err
	}
	return g.Table(), err
}
