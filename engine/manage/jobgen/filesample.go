package jobgen

import (
	"context"
	"errors"
	"maps"
	"slices"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// FileReading says how an uploaded file is read.
type FileReading struct {
	Path      string            `json:"path"`
	Encoding  string            `json:"encoding,omitempty"`  // default: detected
	Delimiter string            `json:"delimiter,omitempty"` // default: detected
	Types     map[string]string `json:"types,omitempty"`     // by column; default: detected
	FileLayout
}

// FileLayout corrects what is detected of the rows in a source file.
type FileLayout struct {
	FirstRow  string `json:"first_row,omitempty"`  // header or data; default: detected
	ShortRows bool   `json:"short_rows,omitempty"` // CSV rows may omit their empty last fields
	RowTag    string `json:"row_tag,omitempty"`    // name of the XML elements that are rows; default: detected
	AllText   bool   `json:"all_text,omitempty"`   // columns without a chosen type are text, as it is written
}

func (l FileLayout) check() error {
	if l.FirstRow != "" && l.FirstRow != "header" && l.FirstRow != "data" {
		return errors.New("first_row: expected header or data")
	}
	return nil
}

// apply returns a file with the options of the layout.
func (l FileLayout) apply(file Endpoint) Endpoint {
	if l.FirstRow != "" {
		file.Settings = append(file.Settings, conf.Entry(delimited.UseHeader.Key, l.FirstRow == "header"))
	}
	if l.ShortRows {
		file.Settings = append(file.Settings, conf.Entry(delimited.ShortRows.Key, true))
	}
	if l.RowTag != "" {
		file.Settings = append(file.Settings, conf.Entry(rowTagKey, l.RowTag))
	}
	file.AllText = l.AllText
	return file
}

// Inspect detects what the reading leaves open.
func (r FileReading) Inspect(ctx context.Context, file Endpoint) (*Inspection, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	file = r.apply(file)
	if r.Encoding != "" {
		file.Settings = append(file.Settings, conf.Entry("encoding", r.Encoding))
	}
	if r.Delimiter != "" {
		file.Settings = append(file.Settings, conf.Entry("field_delimiter", r.Delimiter))
	}
	types, err := typesByColumn(r.Types)
	if err != nil {
		return nil, err
	}
	found, err := Inspect(ctx, file, LargeSample, infer.Target{Types: types.ByName()})
	if err != nil {
		return nil, err
	}
	if found.Source == nil {
		return nil, found.SeveralTables()
	}
	return found, nil
}

// surveyTiedUpload reads an upload with the first of the delimiters that fit it. The console offers the others beside the rows
// that it shows, so an error would leave no way to choose.
func surveyTiedUpload(ctx context.Context, file Endpoint, size int64, tie *delimited.TieError) (*Inspection, error) {
	shown, other := tie.Choices[0], tie.Choices[1]
	file.Settings = append(slices.Clip(file.Settings), conf.Entry(shown.Key, shown.Value))
	s, err := survey(ctx, file, size)
	if err != nil {
		return nil, err
	}
	s.Notes = append(s.Notes, advice.New("The fields may be separated by %q or by %q. Check the columns, and choose the separator.", shown.Value, other.Value))
	return s, nil
}

const rowTagKey = "xml_row_tag"

// RowTags returns the name of the XML elements that are read as rows, and those of the others that could be.
func (s *Inspection) RowTags() (tags []string) {
	if chosen := s.Block.Get(rowTagKey); chosen != nil {
		tags = append(tags, chosen.Value.Text)
	}
	for _, r := range s.Rivals {
		if r.Key == rowTagKey {
			tags = append(tags, r.Value)
		}
	}
	return tags
}

func typesByColumn(names map[string]string) (ColumnTypes, error) {
	var pairs []string
	for _, column := range slices.Sorted(maps.Keys(names)) {
		pairs = append(pairs, column+"="+names[column])
	}
	return ParseTypes(pairs)
}

// readChosenTypes makes the source read its columns as the chosen types, as a FileReading does. The transform that would
// otherwise convert them refuses text such as 007 as a number.
func (c *Copy) readChosenTypes() (err error) {
	choice := c.onlyChoice()
	if len(choice.Types) == 0 {
		return nil
	}
	c.Types, err = typesByColumn(choice.Types)
	choice.Types = nil
	c.Choices.ByTable = map[string]TableChoice{c.From.Name(): choice}
	return err
}

// ReadAll passes all rows of the Source to yield, except those that cannot be read, whose errors go to rejected.
func (s *Inspection) ReadAll(ctx context.Context, yield func(*record.Batch), rejected func(error)) error {
	task := checkTask(func(row plugin.DirtyRow) error {
		rejected(row.Err)
		return nil
	})
	_, err := plugin.ReadSample(ctx, task, s.Source, plugin.WholeData, yield)
	return err
}
