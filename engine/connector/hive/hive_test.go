//go:build connectors

package hive

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { contract.Main(m) }

const partsDir = "../../../appliance/testbed/parts/"

// site is a shell with a metastore and testdata/client.py.
type site struct {
	*contract.Shell
	t    *testing.T
	env  map[string]string
	port string
	eval func(expression string) (string, error)
}

// TestHive shares one metastore, which is slow to start.
func TestHive(t *testing.T) {
	server := parts.Own(t, "hive", "HIVE_KERBEROS=1")
	_, port, _ := strings.Cut(server.Env["HIVE_ADDR"], ":")
	eval := startClient(t, port)
	const block = `Hive { metastore_uri = "thrift://@ADDR@", table_name = "default.@TABLE@"`
	c := contract.Case{Sink: block, Source: block + ", @SCHEMA@", Addr: server.Env["HIVE_ADDR"], SaveModes: true,
		Rows: func(table string) (string, error) { return eval(fmt.Sprintf("rows(%q)", table)) },
		Refuse: func(table string) error {
			_, err := eval(fmt.Sprintf(`create(%q, "id bigint, name varchar(2)")`, table))
			return err
		}}
	c.Target = &contract.Target{Rows: c.Rows, Ranged: true, Scaled: true, Zoneless: true,
		Types: func(table string) (string, error) {
			return eval(fmt.Sprintf(`"\n".join(c.name + " " + c.type for c in table(%q).sd.cols)`, table))
		},
		Native: map[string]string{"m_decimal": "decimal.*", "m_int64": "bigint", "m_date": "date", "m_local": "timestamp",
			"m_micro": "timestamp", "m_instant": "timestamp", "m_uuid": "string", "m_json": "string", "m_array": "array<bigint>"}}
	var checks sync.WaitGroup
	checks.Go(func() { t.Run("contract", func(t *testing.T) { contract.Run(t, c) }) })
	t.Run("rules", func(t *testing.T) {
		for name, test := range map[string]func(*site){
			"Hive's SerDes agree": serDesAgree, "the metastore defines what is read": metastoreDefinesReads, "unsupported tables are refused": unsupportedTables,
			"nanoseconds are not lost": nanoseconds, "patterns select tables": patterns, "a restored source reads each row once": restoredSource,
			"partitions are named as by the metastore": partitionNames, "overwrite replaces only its scope": overwriteScopes, "statistics are cleared": statistics,
			"misfits are refused": misfits, "templates define tables": templates, "kills lose and repeat nothing": kills,
			"copy keeps text": copiedText, "partitions match by value": spellings, "buckets are only read": buckets,
			"Kerberos": kerberos, "object stores": objectStores, "HDFS": onHDFS, "commands": commands,
			"provisional checkpoints publish nothing": withheldFiles,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(&site{contract.NewShell(t), t, server.Env, port, eval})
			})
		}
	})
	checks.Wait()
	c.Restart = func() {
		server.Kill()
		server.Start()
	}
	if seeds.ReleaseCheck() {
		contract.Run(t, c, "restart")
	}
}

func startClient(t *testing.T, port string) func(string) (string, error) {
	c := exec.CommandContext(t.Context(), partsDir+"lakereaders.sh", "python", "testdata/client.py", port)
	c.Stderr = os.Stderr
	in, inErr := c.StdinPipe()
	out, outErr := c.StdoutPipe()
	if err := cmp.Or(inErr, outErr, c.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Wait() })
	var mu sync.Mutex
	answers := json.NewDecoder(out)
	return func(expression string) (answer string, err error) {
		mu.Lock()
		defer mu.Unlock()
		err = cmp.Or(json.NewEncoder(in).Encode(expression), answers.Decode(&answer))
		if strings.HasPrefix(answer, "Traceback") {
			return "", errors.New(answer)
		}
		return answer, err
	}
}

func (s *site) python(expression string) string {
	s.t.Helper()
	answer, err := s.eval(expression)
	s.Must(err)
	return answer
}

func (s *site) returns(expression, want string) {
	s.t.Helper()
	if s.python(expression) != want {
		s.Must(fmt.Errorf("%s is %s, want %s", expression, s.python(expression), want))
	}
}

func (s *site) holds(table, rows string) {
	s.t.Helper()
	s.Must(contract.Equal(s.python(fmt.Sprintf("rows(%q)", table)), rows))
}

func (s *site) block(table string, options ...string) string {
	return fmt.Sprintf("Hive { metastore_uri = %q, database = default, table_name = %q\n%s }\n", s.env["HIVE_METASTORE_URI"], table, strings.Join(options, "\n"))
}

func (s *site) run(source, sink string) error {
	return s.Run("run", s.Job("job.retry.times = 0", source, sink))
}

func commands(s *site) {
	url := "hive://" + s.env["HIVE_ADDR"] + "/cli"
	input := s.File(".csv", "Zip,n,at\n01067,1,10:30:00\n")
	s.Must(s.Run("copy", input, url+"/city"))
	s.Must(cmp.Or(s.Run("copy", input, url+"/city", "--replace"), s.Run("look", url), s.Run("look", url+"/city"), s.Run("copy", url+"/city", "out/a.json")))
	s.Holds(s.Dir+"/out", `{"zip":"01067","n":1,"at":"10:30:00"}`)
	s.Fails("would replace|same", s.Run("copy", url+"/city", url+"/city", "--replace"))
	s.Must(cmp.Or(s.Run("connection", "set", "-m", "local", "lake", "--type", "Hive", "metastore_uri="+s.env["HIVE_METASTORE_URI"], "database=cli"), s.Run("connection", "test", "-m", "local", "lake"),
		s.Reads("", "Hive { connection = lake, table_name = city, read_columns = [N] }", `{"n":1}`)))

	example := func(n int) string { return contract.Example(s.t, "hive.md", n, "localhost:9083", s.env["HIVE_ADDR"]) }
	job := s.Job("", s.Input("schema { fields { ID = int, region = string, at = time } }", `{"ID":1,"region":"eu","at":"10:30:00"}`), example(0))
	s.Must(cmp.Or(s.Run("run", job), s.Run("run", job), s.Run("verify", job), s.Reads("", example(1), `{"id":1,"at":"10:30:00","day":"2024-05-01","region":"eu"}`)))
	s.python(`os.remove(*files("shop.orders"))`)
	s.Fails("only in the source", s.Run("verify", job))
}
