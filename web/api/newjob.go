package api

import (
	"context"
	"net/http"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/upload"
	"seikan/engine/plan"
	"seikan/engine/record/infer"
)

// The operations of New job.
var (
	GetCatalog  = Operation{Summary: "Says what a connection offers to a copy.", Query: []Parameter{{"list", "`tables` connects and lists them, with their checks."}, {"table", "Lists only this table of a database, with its columns."}}, Answer: jobgen.Catalog{}, Do: (*API).catalog}
	UploadFile  = Operation{Summary: "Stores the body of the request, up to 64 MiB, as a file that a job can read.", Query: []Parameter{{"name", "Name of the file."}}, Answer: Upload{}, Do: (*API).uploadFile}
	DraftJob    = Operation{Summary: "Writes the job file of a copy between two connections, or applies the choices to a job file. Stores nothing.", Body: DraftRequest{}, Answer: Draft{}, Do: (*API).draftJob}
	ReadChoices = Operation{Summary: "Reads a job file into the choices of New job. Connects nowhere.", Body: JobFile{}, Answer: jobgen.Reopened{}, Do: (*API).readChoices}
)

// DraftRequest has the choices of New job or Edit job.
type DraftRequest struct {
	jobgen.Guided
	// Base is the job file to change. Only the options whose choices differ from those of /editor/choices are rewritten, and all
	// other bytes are kept. If that is not safe, the answer is 422 with the code editor_only.
	Base *JobFile `json:"base,omitempty"`
}

// Draft is a job file that has the requested choices.
type Draft struct {
	JobFile
	// KeptRows says what happens to an existing row that the job writes again: overwritten (by its key, if the table has one),
	// merged (ClickHouse may show both rows until it merges them, unless a query has FINAL) or added (the target has both rows).
	KeptRows string `json:"kept_rows,omitempty"`
}

// Upload is an uploaded file.
type Upload struct {
	Path    string       `json:"path"` // for a LocalFile source
	Columns []PlanColumn `json:"columns"`
	Notes   []string     `json:"notes,omitempty"` // what is in doubt
}

func (a *API) uploadFile(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	if size := c.Request().ContentLength; size <= 0 || size > upload.MaxBytes {
		return badParameter("An uploaded file must have between 1 byte and %d MiB. Read a larger one through a connection.", upload.MaxBytes>>20)
	}
	path, err := control.Services().Uploads.Put(c.ctx(), c.QueryParam("name"), c.Request().Body)
	if err != nil {
		return Problem{Status: http.StatusConflict}.because(err)
	}
	return a.atConnections(c, []string{path}, func(ctx context.Context, places []jobgen.Endpoint) (any, error) {
		sight, err := jobgen.Inspect(ctx, places[0], jobgen.LargeSample, infer.Target{})
		if err != nil {
			return nil, err
		}
		if sight.Source == nil {
			return nil, sight.SeveralTables()
		}
		return Upload{path, planColumns(sight.Source.Tables()[0]), c.console().notes(sight.Notes)}, nil
	})
}

func (a *API) catalog(c *Call) error {
	list, err := oneOf(c, "list", "tables")
	if err != nil {
		return err
	}
	return a.atConnections(c, []string{c.Param("name")}, func(ctx context.Context, places []jobgen.Endpoint) (any, error) {
		if table := c.QueryParam("table"); table != "" {
			return places[0].CatalogOf(ctx, a.b.Control().Plugins(), table)
		}
		return places[0].Catalog(ctx, a.b.Control().Plugins(), list != "")
	})
}

func (a *API) draftJob(c *Call) error {
	var request DraftRequest
	if err := c.strictBody(&request); err != nil {
		return err
	}
	if request.Base != nil {
		return a.rewriteJob(c, request.Guided, *request.Base)
	}
	g := request.Guided
	return a.atConnections(c, []string{g.Source, g.Target}, func(ctx context.Context, places []jobgen.Endpoint) (any, error) {
		if admit := a.b.Control().Services().Connections.Admit; admit != nil {
			g.Compatible = admit(ctx, []option.Addition{jobgen.EnvOption(jobgen.TypesKey)}) != nil
			g.Explicit = admit(ctx, []option.Addition{jobgen.EnvOption(plan.DefaultsKey)}) != nil
		}
		text, err := g.Text(ctx, places[0], places[1])
		return Draft{JobFile: JobFile{Text: text, Format: "hocon"}, KeptRows: places[1].KeptRows()}, err
	})
}

// atConnections answers with what do finds at some connections, and keeps their secrets out of its error.
func (a *API) atConnections(c *Call, names []string, do func(context.Context, []jobgen.Endpoint) (any, error)) error {
	if _, err := a.control(); err != nil {
		return err
	}
	ctx, done, err := a.try(c.ctx())
	if err != nil {
		return err
	}
	defer done()
	places := make([]jobgen.Endpoint, len(names))
	finder := &placeFinder{api: a, ctx: ctx}
	for i, name := range names {
		find := finder.connection
		if i == 0 {
			find = finder.place
		}
		if places[i], err = find(name); err != nil {
			return err
		}
	}
	out, err := do(ctx, places)
	if err != nil {
		return finder.problem(err)
	}
	return c.answer(out)
}

// placeFinder looks up the connections of one request, and knows their secrets.
type placeFinder struct {
	api    *API
	ctx    context.Context
	blocks []*conf.Node
}

// place returns an uploaded file or a connection.
func (f *placeFinder) place(name string) (jobgen.Endpoint, error) {
	if place, is := jobgen.Uploaded(name, f.api.b.Control().Plugins()); is {
		return place, nil
	}
	return f.connection(name)
}

func (f *placeFinder) connection(name string) (jobgen.Endpoint, error) {
	spec, values, err := f.api.b.Control().Services().Connections.Find(f.ctx, name)
	if err != nil {
		return jobgen.Endpoint{}, refused(err)
	}
	block := values.Clone()
	block.Put("plugin_name", spec.Name)
	f.blocks = append(f.blocks, block)
	place, err := jobgen.NamedEndpoint(name, spec, values, "")
	if err != nil {
		return place, Problem{Status: http.StatusBadRequest, Code: "bad_parameter"}.because(err)
	}
	return place, nil
}

// problem returns the answer for an error at the connections, without their secrets.
func (f *placeFinder) problem(err error) *Problem {
	secrets := conf.ObjectOf("source", &conf.Node{Kind: conf.List, Items: f.blocks})
	return Problem{Status: http.StatusUnprocessableEntity, Code: "invalid_job"}.because(whyNot(f.ctx, err, secrets))
}
