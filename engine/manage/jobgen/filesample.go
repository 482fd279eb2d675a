package jobgen

import (
	"context"
	"maps"
	"regexp"
	"slices"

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
}

// Inspect detects what the reading leaves open.
func (r FileReading) Inspect(ctx context.Context, file Endpoint) (*Inspection, error) {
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

var typeFlag = regexp.MustCompile(`use (?:copy )?--type (?:'(?:[^']|'\\'')*'|\S*[^\s.,;])`)

// WithoutFlags rewrites advice for the console, which has a field for the type of each column.
func WithoutFlags(message string) string {
	return typeFlag.ReplaceAllLiteralString(message, "choose the column's type")
}
