package api

import (
	"context"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// SampleUpload shows an uploaded file in New job.
var SampleUpload = Operation{
	Summary: "Reads an uploaded file, and returns its columns and first rows. Writes nothing.",
	Body:    jobgen.FileReading{},
	Answer:  UploadSample{},
	Do:      (*API).sampleUpload,
}

// UploadSample is what a job would read from an uploaded file.
type UploadSample struct {
	Format    string       `json:"format,omitempty"`    // such as csv, excel or xml
	Header    bool         `json:"header,omitempty"`    // a row has the names of the columns
	RowTags   []string     `json:"row_tags,omitempty"`  // XML elements that can be rows; the first ones are read
	Encoding  string       `json:"encoding,omitempty"`  // of a text file
	Delimiter string       `json:"delimiter,omitempty"` // of a file with delimited fields
	Columns   []PlanColumn `json:"columns"`
	FirstRows [][]*string  `json:"first_rows"`
	Rows      int          `json:"rows"`              // that can be read
	Rejected  int          `json:"rejected"`          // rows that cannot
	Reasons   []string     `json:"reasons,omitempty"` // of the first rejected rows
	Notes     []string     `json:"notes,omitempty"`   // what is in doubt
}

// An UploadSample has at most so many rows and reasons.
const (
	uploadSampleRows    = 6
	uploadSampleReasons = 3
)

func (a *API) sampleUpload(c *Call) error {
	var reading jobgen.FileReading
	if err := c.strictBody(&reading); err != nil {
		return err
	}
	if !strings.HasPrefix(reading.Path, plugin.UploadPrefix) {
		return badParameter("path: expected the path of an uploaded file.")
	}
	c.Response().Header().Set("Cache-Control", "no-store")
	return a.atConnections(c, []string{reading.Path}, func(ctx context.Context, places []jobgen.Endpoint) (any, error) {
		return readUpload(ctx, reading, places[0], c.console())
	})
}

func readUpload(ctx context.Context, reading jobgen.FileReading, file jobgen.Endpoint, w reworder) (*UploadSample, error) {
	found, err := reading.Inspect(ctx, file)
	if err != nil {
		return nil, err
	}
	out := &UploadSample{
		Format:    found.Format,
		Header:    found.Header > 0,
		RowTags:   found.RowTags(),
		Encoding:  found.Encoding,
		Delimiter: found.Delimiter,
		Columns:   planColumns(found.Source.Tables()[0]),
		FirstRows: [][]*string{},
		Notes:     w.notes(found.Notes),
	}
	read := func(b *record.Batch) {
		out.Rows += b.Rows()
		if len(out.FirstRows) < uploadSampleRows {
			var preview Preview
			preview.add(0, "", b)
			rows := append(out.FirstRows, preview.Tables[0].Rows...)
			out.FirstRows = rows[:min(len(rows), uploadSampleRows)]
		}
	}
	rejected := func(err error) {
		out.Rejected++
		if len(out.Reasons) < uploadSampleReasons {
			reason := advice.Of(err).Excerpt(strings.TrimPrefix(err.Error(), reading.Path+", ")) // the user does not know that path
			out.Reasons = append(out.Reasons, w.sentence(reason))
		}
	}
	return out, found.ReadAll(ctx, read, rejected)
}

// notes renders what is in doubt about a file.
func (w reworder) notes(notes []*advice.Message) (out []string) {
	for _, note := range notes {
		out = append(out, w.render(note, ""))
	}
	return out
}
