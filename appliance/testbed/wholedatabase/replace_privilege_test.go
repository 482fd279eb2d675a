//go:build databases

package wholedatabase

import (
	"fmt"
	"net/url"
	"os"
	"testing"
)

func TestReplacingRowsWithoutCreateKeepsThemAndNamesTheGrant(t *testing.T) {
	t.Parallel()
	name := fmt.Sprintf("loader_%d", os.Getpid())
	d := newDatabase(t, "postgres", "CREATE TABLE prices (price int); INSERT INTO prices VALUES (1); CREATE ROLE "+name+" LOGIN PASSWORD 'loads'; "+
		"GRANT ALL ON prices TO "+name)
	t.Cleanup(func() { d.run("DROP OWNED BY " + name + " CASCADE; DROP ROLE " + name) })
	address, err := url.Parse(d.url)
	if err != nil {
		t.Fatal(err)
	}
	address.User = url.UserPassword(name, "loads")
	job := ownDatabaseJob(t, database{t: t, url: address.String()}, "SELECT 2 AS price", "data_save_mode = DROP_DATA")
	contains(t, seikan(t, t.TempDir(), 1, "run", job), "GRANT USAGE, CREATE ON SCHEMA")
	d.expect("TABLE prices", "1")
	d.run("GRANT USAGE, CREATE ON SCHEMA public TO " + name)
	seikan(t, t.TempDir(), 0, "run", job)
	d.expect("TABLE prices", "2")
}
