package rest

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"

	"seikan/db/state"
)

// jobPage is the page that a client asks for, as the newer versions of SeaTunnel have it.
type jobPage struct {
	given        bool // without page in the query, the response is the whole list
	number, rows int  // from 1
}

// defaultRows is the number of jobs in a page.
const defaultRows = 10

func (c *Call) page() (jobPage, error) {
	p := jobPage{rows: defaultRows}
	query, err := c.query()
	if err != nil || !query.Has("page") {
		return p, err
	}
	p.given = true
	if p.number, err = positive(query, "page"); err == nil && query.Has("rows") {
		p.rows, err = positive(query, "rows")
		p.rows = min(p.rows, maxPageOfJobs)
	}
	return p, err
}

func positive(query url.Values, name string) (int, error) {
	n, err := strconv.ParseInt(query.Get(name), 10, 32)
	if err != nil || n < 1 {
		return 0, bad("%s %q: expected a whole number from 1", name, clip(query.Get(name)))
	}
	return int(n), nil
}

// start returns how many jobs come before the page. A page that begins right after the last job is empty; later ones do not exist.
func (p jobPage) start(total int) (int, error) {
	before := (p.number - 1) * p.rows
	if before > total {
		return 0, bad("page %d does not exist: there are only %d jobs", p.number, total)
	}
	return before, nil
}

// cut returns the part of all that is on the page.
func cut[T any](p jobPage, all []T) ([]T, error) {
	start, err := p.start(len(all))
	return all[min(start, len(all)):min(start+p.rows, len(all))], err
}

// send sends a page with the number of all jobs, or the bare list if no page was asked for.
func (p jobPage) send(c *Call, jobs any, total int) error {
	if !p.given {
		return c.json(jobs)
	}
	return c.json(struct {
		Data  any `json:"data"`
		Total int `json:"total"`
	}{jobs, total})
}

// finishedPage sends a page of the ended jobs, the last one to end first.
func (a *API) finishedPage(c *Call, p jobPage, f state.Filter) error {
	counts, err := a.b.Jobs().Count(c.ctx())
	if err != nil {
		return err
	}
	total := 0
	for _, s := range f.Statuses {
		total += counts[s]
	}
	start, err := p.start(total)
	if err != nil {
		return err
	}
	jobs, err := a.b.Jobs().Ended(c.ctx(), f, start, p.rows)
	if err != nil {
		return err
	}
	out := make([]finishedJob, 0, len(jobs))
	hidden := a.b.Jobs().HiddenRuns(c.ctx())
	for _, j := range jobs {
		v, err := a.finished(a.withheld(c, j, hidden))
		if err != nil {
			return err
		}
		out = append(out, v)
	}
	return p.send(c, out, total)
}

type jobSummary struct {
	JobID      string       `json:"jobId"`
	JobName    string       `json:"jobName"`
	JobStatus  state.Status `json:"jobStatus"`
	CreateTime string       `json:"createTime"`
}

// RunningSummary lists the jobs that have not ended, the newest first, without their graphs and metrics.
func (a *API) RunningSummary(c *Call) error {
	query, err := c.query()
	if err != nil {
		return err
	}
	if isTrue(query.Get("full")) {
		return a.RunningJobs(c)
	}
	p, err := c.page()
	if err != nil {
		return err
	}
	jobs, err := a.list(c.ctx(), state.Live())
	if err != nil {
		return err
	}
	slices.Reverse(jobs)
	total := len(jobs)
	if p.given {
		if jobs, err = cut(p, jobs); err != nil {
			return err
		}
	}
	out := make([]jobSummary, 0, len(jobs))
	for _, j := range a.b.AsSeen(c.ctx(), jobs) {
		out = append(out, jobSummary{j.ID, cmp.Or(j.Name, j.ID), j.Status, a.at(j.Submitted)})
	}
	return p.send(c, out, total)
}
