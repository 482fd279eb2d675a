//go:build connectors

package generic_test

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/plugin"
)

func TestMain(m *testing.M) { contract.Main(m) }

// client runs SQL through testdata/Client.java.
type client struct {
	sync.Mutex
	in  io.Writer
	out *bufio.Reader
}

func newClient(t *testing.T) *client {
	cmd := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.timezone=UTC", "-Dderby.stream.error.file="+os.DevNull,
		"-cp", os.Getenv("SEATUNNEL_HOME")+"/lib/*", "testdata/Client.java")
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return &client{in: in, out: bufio.NewReader(out)}
}

// server is a database. Its URL has @ADDR@ for the address.
type server struct {
	*client
	url, addr, user, password string
}

func (s server) direct() string { return strings.ReplaceAll(s.url, "@ADDR@", s.addr) }

// sql returns the rows of the last statement.
func (s server) sql(statements ...string) (rows string, err error) {
	s.Lock()
	defer s.Unlock()
	for _, statement := range statements {
		if strings.HasPrefix(s.url, "jdbc:mysql:") {
			statement = strings.ReplaceAll(statement, `"`, "`")
		}
		fmt.Fprintln(s.in, strings.Join([]string{s.direct(), s.user, s.password, statement}, "\t"))
		if rows, err = s.out.ReadString('\n'); err != nil || strings.HasPrefix(rows, "ERROR") {
			return "", cmp.Or(err, errors.New(rows))
		}
	}
	return rows, nil
}

func (s server) exec(statements ...string) error {
	_, err := s.sql(statements...)
	return err
}

func (s server) holds(query, want string) error {
	got, err := s.sql(query)
	return cmp.Or(err, contract.Equal(got, want))
}

func (s server) block(options string) string {
	return fmt.Sprintf("Jdbc { url = %q, user = %q, password = %q, %s }", s.direct(), s.user, s.password, options)
}

// contract leaves out the columns that come back in another type.
func (s server) contract(without ...string) contract.Case {
	block := fmt.Sprintf(`Jdbc { url = %q, user = %q, password = "@PASSWORD@", `, s.url, s.user)
	return contract.Case{Addr: s.addr, Password: s.password, Keyed: true, SaveModes: true, Without: append(without, "c_array", "c_map", "c_row", "c_vector"),
		Sink: block + `table = "@TABLE@", field_ide = ORIGINAL, generate_sink_sql = true, primary_keys = [id]`, Source: block + `table_path = "@TABLE@"`,
		WithoutTarget: "no query gives the types of every server",
		Rows:          func(table string) (string, error) { return s.sql(`SELECT * FROM "` + table + `"`) },
		Tables: func() (string, error) {
			if strings.HasPrefix(s.url, "jdbc:derby:") {
				return s.sql("SELECT tablename FROM sys.systables")
			}
			return s.sql("SELECT table_name FROM information_schema.tables")
		},
		Refuse: func(table string) error {
			return s.exec(`CREATE TABLE "` + table + `" ("id" INTEGER NOT NULL PRIMARY KEY, "name" VARCHAR(9) CHECK ("name" <> 'bad'))`)
		}}
}

// TestOwnServer is the command in the manual.
func TestOwnServer(t *testing.T) {
	url, addr := os.Getenv("JDBC_URL"), os.Getenv("JDBC_ADDR")
	if url == "" {
		t.Skip("JDBC_URL is not set")
	}
	s := server{newClient(t), strings.ReplaceAll(url, addr, "@ADDR@"), addr, os.Getenv("JDBC_USER"), os.Getenv("JDBC_PASSWORD")}
	c := s.contract(strings.Fields(os.Getenv("JDBC_WITHOUT"))...)
	c.Untested = map[plugin.Promise]string{plugin.KeepsOld: "no query lists the tables of every server"}
	c.Thorough = true
	contract.Run(t, c)
}

func TestDrivers(t *testing.T) {
	java := parts.Own(t, "jdbc")
	pg := parts.Own(t, "postgres")
	t.Setenv("SEATUNNEL_HOME", java.Env["JDBC_HOME"])
	t.Setenv("SEIKAN_JDBC_BRIDGE", "always")
	t.Setenv("SEIKAN_JAVA_OPTS", parts.BriefJVM)
	c := newClient(t)
	open := func(part *parts.Server, prefix, addr, url string) server {
		return server{c, url + part.Env[prefix+"DB"], part.Env[prefix+addr], part.Env[prefix+"USER"], part.Env[prefix+"PASSWORD"]}
	}
	h2 := open(java, "JDBC_", "H2_ADDR", "jdbc:h2:tcp://@ADDR@/test;DB_CLOSE_DELAY=-1;WRITE_DELAY=0;LOCK_TIMEOUT=60000")
	derby := open(java, "JDBC_", "DERBY_ADDR", "jdbc:derby://@ADDR@/test;create=true")
	postgres := open(pg, "POSTGRES_", "ADDR", "jdbc:postgresql://@ADDR@/")
	if err := cmp.Or(h2.exec("VALUES 1"), derby.exec("CREATE SCHEMA OTHER")); err != nil {
		t.Fatal(err)
	}
	type driver struct {
		name string
		part *parts.Server
		contract.Case
	}
	drivers := []driver{
		{"H2", java, h2.contract()},
		{"Derby", java, derby.contract("c_decimal", "c_instant")},
		{"PostgreSQL", pg, postgres.contract()},
	}
	replacing := seeds.Plus([]server{h2}, derby, postgres)
	if seeds.ReleaseCheck() {
		my := parts.Own(t, "mysql")
		mysql := open(my, "MYSQL_", "ADDR", "jdbc:mysql://@ADDR@/")
		mysql.url += "?useServerPrepStmts=true&sslMode=DISABLED&allowPublicKeyRetrieval=true"
		drivers = append(drivers, driver{"MySQL", my, mysql.contract("c_boolean", "c_instant")})
		replacing = append(replacing, mysql)
	}
	for _, d := range drivers {
		d.Restart = func() {
			d.part.Kill()
			d.part.Start()
		}
		t.Run(d.name, func(t *testing.T) {
			if d.name != "H2" { // each job starts a JVM
				seeds.Variation(t)
			}
			contract.Run(t, d.Case, contract.Usually("types", "changes", "rejected row", "hung call", "faithful copy")...)
		})
	}
	for _, s := range replacing {
		t.Run("replace", s.replace)
	}
	for _, s := range seeds.Plus([]server{h2}, derby) {
		t.Run("schema changes", s.schemaChanges)
	}
	t.Run("kills", h2.kills)
	t.Run("cancel", postgres.cancel)
	t.Run("triggers", postgres.triggers)
	t.Run("repair", h2.repair)
	t.Run("commands", h2.commands)
	t.Run("installation", installation)
	if seeds.ReleaseCheck() {
		t.Run("splits", derby.splits)
		t.Run("existing tables", h2.existingTables)
		t.Run("imitations", func(t *testing.T) { imitations(t, java.Env["JDBC_HOME"]) })
	}
}
