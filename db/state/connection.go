package state

import (
	"cmp"
	"context"
	"fmt"

	"seikan/db"
)

// Connection is a named set of a plugin's connection options.
type Connection struct {
	Name, Plugin        string
	Shown               string // the options as JSON, secrets masked
	Sealed              string // the options, encrypted
	Owner               string // who changed it last
	ChangedMS, TestedMS int64
	Problem             string // why the last test failed
	Group               string `json:",omitempty"` // empty: none; only a GroupChange stores it
}

// Owned returns the connection's name and group.
func (c Connection) Owned() Owned { return Owned{"connection", c.Name, c.Group} }

// Connections returns all connections by name.
func (j *Jobs) Connections(ctx context.Context) ([]Connection, error) {
	return j.connections(ctx, "ORDER BY name")
}

// Connection returns a connection, or ErrNotFound.
func (j *Jobs) Connection(ctx context.Context, name string) (Connection, error) {
	found, err := j.connections(ctx, "WHERE name = ?", name)
	if len(found) == 0 {
		return Connection{}, cmp.Or(err, fmt.Errorf("connection %q %w", name, ErrNotFound))
	}
	return found[0], nil
}

func (j *Jobs) connections(ctx context.Context, where string, args ...any) ([]Connection, error) {
	scan := func(r *row) Connection {
		return Connection{r.text(), r.text(), r.text(), r.text(), r.text(), r.number(), r.number(), r.text(), r.text()}
	}
	const columns = "SELECT name, plugin, shown, sealed, owner, changed_ms, tested_ms, problem, "
	return list(ctx, j, scan, columns+"group_name FROM connection LEFT JOIN connection_group USING (name) "+where, args...)
}

// RunLimitOption is the option of a connection that limits how many batch runs use it at once.
const RunLimitOption = "max_batch_runs"

// RunLimits returns the RunLimitOption of each connection that has one. The map is never nil without an error.
func (j *Jobs) RunLimits(ctx context.Context) (map[string]int, error) {
	rows, err := j.query(db.Weak(ctx), "SELECT name, CAST(json_extract(shown, ?1) AS INTEGER) FROM connection WHERE json_extract(shown, ?1) IS NOT NULL",
		"$."+RunLimitOption)
	if err != nil {
		return nil, err
	}
	limits := map[string]int{}
	for _, r := range rows {
		name := r.text()
		limits[name] = int(r.number())
	}
	return limits, nil
}

// SaveConnection adds or replaces a connection that has just been tested. It sets the owner and the times. The changes of
// groups take effect in the same write.
func (j *Jobs) SaveConnection(ctx context.Context, c Connection, changes ...GroupChange) error {
	by, _ := ActorOf(ctx)
	return j.writeNamed(ctx, ConnectionSaved, c.Name, func() ([]db.Statement, error) {
		out := []db.Statement{db.S("INSERT OR REPLACE INTO connection(name, plugin, shown, sealed, owner, changed_ms, tested_ms, problem) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
			c.Name, c.Plugin, c.Shown, c.Sealed, by.Name, ms(j.now()), ms(j.now()), c.Problem)}
		for _, change := range changes {
			out = append(out, j.regroup(ctx, change)...)
		}
		return out, nil
	})
}

// NoteConnectionTest records a test. Its result c.Problem is kept if the tested options are the stored ones.
func (j *Jobs) NoteConnectionTest(ctx context.Context, c Connection) error {
	return j.writeNamed(ctx, ConnectionTried, c.Name, func() ([]db.Statement, error) {
		return []db.Statement{db.S("UPDATE connection SET tested_ms = ?, problem = ? WHERE name = ? AND sealed = ?", ms(j.now()), c.Problem, c.Name, c.Sealed)}, nil
	})
}

// RemoveConnection deletes a connection, or returns ErrNotFound.
func (j *Jobs) RemoveConnection(ctx context.Context, name string) error {
	found, err := j.OwnedConnections(ctx, name)
	if err != nil {
		return err
	}
	var also []db.Statement
	if found[0].Group != "" {
		also = append(also, setGroup("connection_group", name, ""))
	}
	return j.removeNamed(ctx, ConnectionRemoved, "connection", name, also...)
}

// NamedText is the stored configuration of a job.
type NamedText struct {
	Name, Text string
	JobID      string // empty for a saved job
}

// TextsWithConnections returns the saved and the running jobs that may refer to a connection.
func (j *Jobs) TextsWithConnections(ctx context.Context) ([]NamedText, error) {
	live, args := Live().where()
	return list(ctx, j, func(r *row) NamedText { return NamedText{r.text(), r.text(), r.text()} }, `SELECT name, text, id FROM (
		SELECT name, text, id FROM job WHERE `+live+`
		UNION SELECT name, COALESCE(json_extract(job_json, '$.Text'), (SELECT text FROM job WHERE id = job_id)), '' FROM schedule)
		WHERE instr(text, '"connection"') > 0 ORDER BY name`, args...)
}
