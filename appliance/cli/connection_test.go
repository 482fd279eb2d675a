package cli_test

import (
	"fmt"
	"path/filepath"
	"testing"
)

const throughConnection = `env { job.name = load }
source { FakeSource { row.num = 2, schema { fields { id = int } } } }
sink { Jdbc { connection = shop, generate_sink_sql = true, table = t, %s } }`

func TestConnectionsWithoutACluster(t *testing.T) {
	h := newHunt(t)
	h.expect("shop.db", "CREATE TABLE t (id integer); SELECT 1", "1")
	h.file("load.conf", fmt.Sprintf(throughConnection, ""))
	h.says(3, "seikan connection set", "run", "load.conf")
	h.output(0, "connection", "set", "shop", "--type", "Jdbc", "url=jdbc:sqlite:"+h.dir+"/shop.db", "password=MARKER")
	h.output(0, "check", "load.conf")
	h.output(0, "run", "load.conf")
	h.says(0, `\bid\b`, "look", "@shop/t")
	h.output(0, "copy", "@shop/t", "t.csv")
	h.output(0, "copy", "t.csv", "@shop/u")
	h.expect("shop.db", "SELECT count(*) FROM t JOIN u USING (id)", "2")
	for _, redirect := range []string{`url = "jdbc:sqlite:other.db"`, `properties { host = other }`, `username = other`} {
		h.file("load.conf", fmt.Sprintf(throughConnection, redirect))
		h.says(3, "CFG-058", "run", "load.conf")
	}
	h.says(3, "password", "connection", "set", "shop", "url=jdbc:postgresql://"+refusing(t)+"/shop", "--force")
	h.searchFiles("local")
}

func TestAConnectionIsChangedOnceForItsJobs(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.file("load.conf", fmt.Sprintf(throughConnection, ""))
	h.says(3, "create it first", "job", "save", "load.conf")
	for i, file := range []string{"old.db", "new.db"} {
		h.expect(file, "CREATE TABLE t (id integer); SELECT 1", "1")
		h.output(0, "connection", "set", "shop", "-m", "cluster", "--type", "Jdbc", "url=jdbc:sqlite:"+filepath.Join(h.dir, file), "password=MARKER")
		h.output(1, "connection", "set", "shop", "-m", "cluster", "url=jdbc:postgresql://"+refusing(t)+"/shop", "password=MARKER")
		if i == 0 {
			h.output(0, "job", "save", "load.conf")
		}
		h.output(0, "job", "run", "load")
		h.ended(node, i+1)
		h.expect(file, "SELECT count(*) FROM t", "2")
	}
	h.says(0, `shop.*load`, "connection", "list", "-m", "cluster")
	h.says(1, "used by load", "connection", "remove", "shop", "-m", "cluster")
	h.searchFiles("node", "checkpoints")
}
