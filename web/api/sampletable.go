package api

import (
	"context"
	"errors"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/task"
)

// SampleTable is the operation behind the sample rows of New job and Edit job.
var SampleTable = Operation{
	Summary: "Reads the first rows of a table, and shows what the choices for its columns and rows make of them. Writes nothing.",
	Body:    SampleRequest{},
	Answer:  TableSample{},
	Do:      (*API).sampleTable,
}

// SampleRequest names a table of a database, and says how it is copied.
type SampleRequest struct {
	Source string             `json:"source"` // connection
	Table  string             `json:"table"`
	Choice jobgen.TableChoice `json:"choice"`
	// File is a job that reads the table. Its transforms apply instead of Choice, and the result is what its first sink receives.
	File *JobFile `json:"file,omitempty"`
}

// TableSample has a few rows of a table, before and after the transforms.
type TableSample struct {
	Problem       *jobgen.ChoiceProblem `json:"problem,omitempty"` // with a problem, there are no rows
	SourceColumns []string              `json:"source_columns"`
	ResultColumns []string              `json:"result_columns"`
	Rows          []SampleRow           `json:"rows"`
	Read          int                   `json:"read"`     // rows that were tried, of which Rows are some
	Matched       int                   `json:"matched"`  // how many of them have a result
	Complete      bool                  `json:"complete"` // fewer rows were read than were asked for
}

// SampleRow is a row of the source, and what it becomes.
type SampleRow struct {
	Source   []*string `json:"source"`
	Result   []*string `json:"result,omitempty"`   // absent if the row is left out or rejected
	Rejected string    `json:"rejected,omitempty"` // why a transform rejects the row
}

const (
	shownSampleRows = 3
	triedSampleRows = 200 // to tell how many rows a filter matches, and to find one that does not fit its type
)

func (a *API) sampleTable(c *Call) error {
	var in SampleRequest
	if err := c.strictBody(&in); err != nil {
		return err
	}
	if in.Source == "" || in.Table == "" {
		return badParameter("Name a source and one of its tables.")
	}
	c.Response().Header().Set("Cache-Control", "no-store")
	return a.atConnections(c, []string{in.Source}, func(ctx context.Context, places []jobgen.Endpoint) (any, error) {
		out := TableSample{SourceColumns: []string{}, ResultColumns: []string{}, Rows: []SampleRow{}}
		p, problem, err := a.samplePlan(ctx, places[0], in)
		if err != nil {
			return nil, err
		}
		if problem != nil {
			problem.Message = c.console().sentence(advice.Text(problem.Message))
			out.Problem = problem
			return out, nil
		}
		by, _ := state.ActorOf(ctx) // there is none without sign-in
		detail := state.AuditDetail{Actor: by, Data: clip(in.Source + " " + in.Table)}
		if err := a.b.Jobs().Audit(ctx, state.JobPreviewed, "", detail); err != nil {
			return nil, err
		}
		err = out.read(ctx, p, in)
		return out, err
	})
}

// samplePlan plans the job through which the sample is read, or returns what is wrong with the choice.
func (a *API) samplePlan(ctx context.Context, from jobgen.Endpoint, in SampleRequest) (*plan.Plan, *jobgen.ChoiceProblem, error) {
	sampled := in.File
	if sampled == nil {
		text, problem, err := from.SampleJob(ctx, a.b.Control().Plugins(), in.Table, in.Choice)
		if err != nil || problem != nil {
			return nil, problem, err
		}
		sampled = &JobFile{Text: text, Format: "hocon"}
	}
	sampled.Variables = savedjob.WithStart(sampled.Variables, a.now().UTC())
	file, err := a.parse(ctx, sampled, job.Options{Specs: submit.Specs})
	if err != nil {
		return nil, nil, err
	}
	p, err := a.build(ctx, file)
	if problem := jobgen.SampleProblem(err); problem != nil && in.File == nil {
		return nil, problem, nil
	}
	return p, nil, err
}

// read fills the sample.
func (s *TableSample) read(ctx context.Context, p *plan.Plan, in SampleRequest) error {
	pipeline, source, err := sourceOfTable(ctx, p, in)
	if err != nil {
		return err
	}
	var rows []SampleRow
	read := func(b *record.Batch) {
		s.SourceColumns = b.Schema.Names()
		rows = append(rows, SampleRow{Source: cellsOf(b, 0)})
	}
	show := func(sink *plan.SinkNode, b *record.Batch) {
		if row := &rows[len(rows)-1]; sink == pipeline.Sinks[0] && b.Rows() > 0 && row.Result == nil {
			s.ResultColumns = b.Schema.Names()
			row.Result = cellsOf(b, 0)
			s.Matched++
		}
	}
	reject := func(row plugin.DirtyRow) { rows[len(rows)-1].Rejected = sentenceOf(row.Err) }
	tried := shownSampleRows
	if in.File != nil || in.Choice.Where != "" || len(in.Choice.Types) > 0 {
		tried = triedSampleRows
	}
	tracer := task.Tracer{Read: read, Arrived: show, Rejected: reject}
	if err := task.Trace(ctx, p, pipeline, source, tried, tracer); err != nil {
		return err
	}
	s.Read = len(rows)
	s.Complete = s.Read < tried
	s.Rows = append(s.Rows, representative(rows)...)
	return nil
}

// sourceOfTable returns a bounded source that has only the requested table, and the pipeline that reads the table.
func sourceOfTable(ctx context.Context, p *plan.Plan, in SampleRequest) (_ *plan.Pipeline, _ plugin.Source, err error) {
	if in.File == nil {
		return p.Pipelines[0], p.Pipelines[0].Source.Source, nil
	}
	for _, pipeline := range p.Pipelines {
		name := shortestPathEndingIn(pipeline.Source.Tables, in.Table)
		if name == "" {
			continue
		}
		source := pipeline.Source.Source
		if changes := pipeline.Source.SnapshotSource; changes != nil {
			if source, err = changes.Snapshot(ctx); err != nil {
				return nil, nil, err
			}
		}
		if selector := plugin.ResolveSource(source).Selector; selector != nil {
			const wholeTable = 1 << 40 // rows in a split
			return pipeline, selector.Divide(name, wholeTable), nil
		}
	}
	return nil, nil, errors.New("the job cannot read this table by itself")
}

// shortestPathEndingIn returns the path in a job for a name in a catalog, which may omit the database and the schema.
func shortestPathEndingIn(tables []*record.Schema, name string) (path string) {
	for _, t := range tables {
		if strings.HasSuffix("."+t.Path.Quoted(), "."+name) && (path == "" || len(t.Table()) < len(path)) {
			path = t.Table()
		}
	}
	return path
}

// representative returns the first rows. If the others have the only row with a result, or the only one without, it comes last.
func representative(rows []SampleRow) []SampleRow {
	if len(rows) <= shownSampleRows {
		return rows
	}
	shown := slices.Clone(rows[:shownSampleRows])
	differsFromFirst := func(row SampleRow) bool { return (row.Result == nil) != (rows[0].Result == nil) }
	if at := slices.IndexFunc(rows, differsFromFirst); at >= shownSampleRows {
		shown[shownSampleRows-1] = rows[at]
	}
	return shown
}
