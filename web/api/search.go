package api

import (
	"slices"
	"strings"
)

// foundOfAKind is how many results of each kind the search returns.
const foundOfAKind = 8

func (a *API) search(c *Call) error {
	q := strings.ToLower(strings.TrimSpace(c.QueryParam("q")))
	out := Search{Results: []Found{}}
	if q == "" {
		return c.answer(out)
	}
	if c.QueryParam("kind") == "manual" {
		out.Results = searchManual(q, foundInManual)
		return c.answer(out)
	}
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	all, err := a.allJobs(c.ctx())
	if err != nil {
		return err
	}
	summaries, err := a.summaries(c.ctx())
	if err != nil {
		return err
	}
	for _, s := range summaries {
		if s.Last == nil && strings.Contains(s.text, q) && len(out.Results) < foundOfAKind {
			out.Results = append(out.Results, Found{Kind: "saved", ID: s.Name, Title: s.Name})
		}
	}
	out.Results = slices.Concat(out.Results, searchAll(q, all, nodes), searchPlugins(q), searchManual(q, foundOfAKind))
	return c.answer(out)
}

// searchAll finds jobs by name or ID, nodes by address, and tables. What begins with q comes first, then newer jobs.
func searchAll(q string, all []listed, nodes []Node) []Found {
	var jobs, tables, others [2][]Found // those that begin with q, and others
	rank := func(text string) int {
		if strings.HasPrefix(text, q) {
			return 0
		}
		return 1
	}
	names, seen := map[string]bool{}, map[string]bool{}
	for i := range all {
		j := &all[i]
		name := strings.ToLower(j.JobName)
		if (strings.Contains(name, q) && !names[name]) || strings.HasPrefix(j.JobID, q) {
			names[name] = true // of several runs, the newest
			r := min(rank(name), rank(j.JobID))
			jobs[r] = append(jobs[r], Found{Kind: "job", ID: j.JobID, Title: j.JobName, State: string(j.State)})
		}
		for _, t := range j.tables {
			if lower := strings.ToLower(t); strings.Contains(lower, q) && !seen[t] {
				seen[t] = true
				tables[rank(lower)] = append(tables[rank(lower)], Found{Kind: "table", ID: j.JobID, Title: t, State: string(j.State)})
			}
		}
	}
	for _, n := range nodes {
		if strings.Contains(strings.ToLower(n.Addr), q) {
			others[rank(n.Addr)] = append(others[rank(n.Addr)], Found{Kind: "node", ID: n.Addr, Title: n.Addr, State: n.State})
		}
	}
	out := []Found{}
	for _, kind := range [][2][]Found{jobs, others, tables} {
		found := append(kind[0], kind[1]...)
		out = append(out, found[:min(len(found), foundOfAKind)]...)
	}
	return out
}
