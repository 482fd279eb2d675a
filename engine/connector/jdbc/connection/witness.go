package connection

import (
	"cmp"
	"context"
	"database/sql"
	"os"
	"path/filepath"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/location"
)

// Place returns the address of the database, with the schema in which it finds tables. It has no user and no other parameters.
// Cursors are stored under it.
func (c Config) Place(d dialect.Dialect) string {
	if !c.OnServer() {
		file := d.File(c.Endpoint)
		abs, _ := filepath.Abs(file) // without a working directory, the name must do
		return cmp.Or(abs, file)
	}
	within := d.Location(c.Endpoint)
	return within[len(within)-1] + "/" + d.DefaultSchema(c.Endpoint)
}

// Witness asks the database who it is. conn may be nil unless the dialect is a dialect.Server.
func (c Config) Witness(ctx context.Context, d dialect.Dialect, conn *sql.Conn) (feed.Witness, error) {
	w := feed.Witness{Place: c.Place(d)}
	switch {
	case c.Target != nil:
		w.Database = c.Target.Database + "/" + d.DefaultSchema(c.Endpoint)
	case !c.OnServer():
		file, err := filepath.EvalSymlinks(w.Place)
		if err != nil { // it does not exist yet
			file = w.Place
		}
		host, _ := os.Hostname() // without one, all machines look alike
		w.Database = filepath.Base(file)
		w.Instance = host + " " + file
		if birth := location.Birth(file); birth != "" {
			w.File = host + " " + birth
		}
	}
	server := d.Abilities().Server
	if server == nil {
		return w, nil
	}
	id, slots, err := server.Instance(ctx, conn)
	if retry.IsPermanent(err) { // the address must do
		return w, nil
	}
	w.Instance = id + " " + w.Database
	w.Slots = slots
	return w, err
}
