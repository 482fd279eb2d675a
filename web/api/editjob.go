package api

import (
	"errors"
	"net/http"
	"slices"

	"seikan/engine/manage/jobgen"
)

const (
	editorOnlyCode = "editor_only"
	onlyHOCON      = "The wizard changes only job files in the HOCON format."
)

func (a *API) readChoices(c *Call) error {
	var file JobFile
	if err := c.strictBody(&file); err != nil {
		return err
	}
	var reopened jobgen.Reopened
	err := a.withJobFile(c, file, func(places jobgen.Places) (err error) {
		reopened, err = jobgen.Reopen(file.Text, places)
		return err
	})
	// A connection that is missing, or that the wizard does not offer, leaves the editor as well.
	if p, ok := errors.AsType[*Problem](err); ok && p.Status < http.StatusInternalServerError && slices.Contains(jobFormats, file.Format) {
		return c.answer(jobgen.Reopened{Reason: p.render(preferredWording(c.Request()))})
	}
	if err != nil {
		return err
	}
	return c.answer(reopened)
}

// rewriteJob answers with a job file that has been changed to some choices.
func (a *API) rewriteJob(c *Call, choices jobgen.Guided, base JobFile) error {
	ctx, done, err := a.try(c.ctx())
	if err != nil {
		return err
	}
	defer done()
	draft := Draft{JobFile: base}
	err = a.withJobFile(c, base, func(places jobgen.Places) (err error) {
		if draft.Text, err = choices.Rewrite(base.Text, places); err != nil {
			return err
		}
		if err := jobgen.CheckRepetition(ctx, base.Text, draft.Text, places); err != nil {
			return err
		}
		target, err := places(choices.Target)
		if err == nil {
			draft.KeptRows = target.KeptRows()
		}
		return err
	})
	if err != nil {
		return err
	}
	return c.answer(draft)
}

// withJobFile calls do with the connections that a job file may name, and returns its error as a Problem.
func (a *API) withJobFile(c *Call, file JobFile, do func(jobgen.Places) error) error {
	switch {
	case !slices.Contains(jobFormats, file.Format):
		return badParameter("format: expected %s, not %q.", orList(jobFormats), clip(file.Format))
	case file.Format != "hocon":
		return &Problem{Status: http.StatusUnprocessableEntity, Code: editorOnlyCode, Detail: onlyHOCON}
	}
	if _, err := a.control(); err != nil {
		return err
	}
	finder := &placeFinder{api: a, ctx: c.ctx()}
	var lookupErr error
	err := do(func(name string) (place jobgen.Endpoint, _ error) {
		place, lookupErr = finder.place(name)
		return place, lookupErr
	})
	if err == nil || lookupErr != nil {
		return lookupErr
	}
	problem := finder.problem(err)
	if _, ok := errors.AsType[jobgen.EditorOnly](err); ok {
		problem.Code = editorOnlyCode
	}
	return problem
}
