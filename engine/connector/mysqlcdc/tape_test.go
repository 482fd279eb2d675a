package mysqlcdc

import (
	"bytes"
	"encoding/gob"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/cdc/cdctest"
)

// A tape has what a real server has sent during one test: the results of queries, and the events of its binary log. After a change to the
// statements of a test, or to the queries of the source, record the tapes again:
//
//	appliance/testbed/parts/all.sh start mariadb mysql mysql56
//	go test ./engine/connector/mysqlcdc -update
//
// Recording resets the logs of these servers. With -run, it keeps the tapes of the other tests.
var update = flag.Bool("update", false, "record testdata/*.tapes from running servers, and reset their binary logs")

var tapedParts = []string{"mariadb", "mysql", "mysql56"}

// tape has the states of a server, in order.
type tape []*serverState

// serverState has the answers of a server between two statements of a test.
type serverState struct {
	After   string              // the statement
	Answers map[string][][]byte // packets, by the command
}

// shelf has the tapes of a part.
type shelf struct {
	sync.Mutex                 // one test records at a time
	tapes      map[string]tape // by the name of the test
}

var shelves = map[string]*shelf{}

func TestMain(m *testing.M) {
	flag.Parse()
	each := func(do func(part string) error) {
		for _, part := range tapedParts {
			if err := do(part); err != nil {
				fmt.Fprintf(os.Stderr, "the tapes of %s: %v\n", part, err)
				os.Exit(1)
			}
		}
	}
	each(loadTapes)
	m.Run()
	if *update {
		each(saveTapes)
	}
}

func loadTapes(part string) error {
	shelves[part] = &shelf{tapes: map[string]tape{}}
	packed, err := os.ReadFile("testdata/" + part + ".tapes")
	if *update && (errors.Is(err, fs.ErrNotExist) || flag.Lookup("test.run").Value.String() == "") {
		return nil
	}
	if err != nil {
		return err
	}
	in, err := zstd.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	defer in.Close()
	return gob.NewDecoder(in).Decode(&shelves[part].tapes)
}

func saveTapes(part string) error {
	var packed bytes.Buffer
	out, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return err
	}
	if err := errors.Join(gob.NewEncoder(out).Encode(shelves[part].tapes), out.Close()); err != nil {
		return err
	}
	return os.WriteFile("testdata/"+part+".tapes", packed.Bytes(), 0o644)
}

// taped runs a test on the tape of each part.
func taped(t *testing.T, test func(t *testing.T, s *server)) {
	cdctest.Everywhere(t, tapedParts, tapedServer, test)
}

// tapedServer returns the database shop on a server that plays the tape of the test, or records it.
func tapedServer(t testing.TB, part string, statements ...string) *server {
	t.Helper()
	p := &player{t: t}
	if *update {
		p.record(part)
	} else if p.tape = shelves[part].tapes[t.Name()]; p.tape == nil {
		t.Fatalf("the test has no tape of %s; %s", part, recordAgain)
	}
	s := &server{t: t, part: part, address: p.listen(), name: "shop", user: "reader", password: "secret", player: p}
	s.db = s.open(s.name)
	t.Cleanup(func() { _ = s.db.Close() })
	s.exec(statements...)
	return s
}

const recordAgain = "if that is intended, record the tapes again as tape_test.go says"

// record connects the player to a real server with an empty log.
func (p *player) record(part string) {
	shelf := shelves[part]
	shelf.Lock()
	p.t.Cleanup(func() {
		shelf.tapes[p.t.Name()] = p.tape
		shelf.Unlock()
	})
	key := strings.ToUpper(part)
	env := parts.Env(p.t, part, key+"_ADDR", key+"_USER", key+"_PASSWORD")
	p.live = &server{t: p.t, part: part, address: env[key+"_ADDR"], user: env[key+"_USER"], password: env[key+"_PASSWORD"]}
	p.live.db = p.live.open("")
	p.t.Cleanup(func() { _ = p.live.db.Close() })
	reset := "RESET MASTER"
	if part == "mysql" {
		reset = "RESET BINARY LOGS AND GTIDS"
	}
	p.live.exec(reset, "CREATE DATABASE shop CHARACTER SET utf8mb4", "USE shop")
	p.t.Cleanup(func() { p.live.exec("DROP DATABASE shop") })
	var err error
	if p.session, err = p.connect("SET NAMES utf8mb4", "SET time_zone = '+00:00'", "USE shop"); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = p.session.Close() })
	p.tape = tape{{Answers: map[string][][]byte{}}}
}

// setGlobal changes a variable of a taped server until the end of the test.
func (s *server) setGlobal(name, value string) {
	saved := fmt.Sprint("@before", s.player.at)
	s.exec(fmt.Sprintf("SET %s = @@GLOBAL.%s; SET GLOBAL %[2]s = %s", saved, name, value))
	if live := s.player.live; live != nil {
		s.t.Cleanup(func() { live.exec("SET GLOBAL " + name + " = " + saved) })
	}
}
