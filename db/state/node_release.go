package state

import (
	"context"
	"maps"
	"slices"

	"seikan/db"
)

// NodeReleases returns the release with which each member was last seen, by node ID.
func (j *Jobs) NodeReleases(ctx context.Context) (map[string]string, error) {
	rows, err := j.query(ctx, "SELECT node_id, name FROM node_release")
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for _, r := range rows {
		id := r.text()
		out[id] = r.text()
	}
	return out, nil
}

// SetNodeReleases replaces what NodeReleases returns.
func (j *Jobs) SetNodeReleases(ctx context.Context, releases map[string]string) error {
	return j.do(ctx, "record the releases of the nodes", func() ([]db.Statement, error) {
		out := []db.Statement{db.S("DELETE FROM node_release")}
		for _, id := range slices.Sorted(maps.Keys(releases)) {
			out = append(out, db.S("INSERT INTO node_release(node_id, name) VALUES (?, ?)", id, releases[id]))
		}
		return out, nil
	})
}
