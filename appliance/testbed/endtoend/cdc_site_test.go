package endtoend

import (
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"seikan/appliance/testbed/parts"
)

// site is a schema of PostgreSQL, or a database of MySQL or MariaDB, with the tables that a live copy reads or writes.
type site struct {
	t    *testing.T
	part string // the server
	name string
	db   *sql.DB
	env  map[string]string
	addr string // by which jobs reach the server
}

// liveTables are the tables of a live copy, with their keys.
var liveTables = map[string][]string{"customers": {"id"}, "orders": {"customer", "number"}}

// newSite creates an empty site on the shared server of a part. It is dropped at the end of the test.
func newSite(t *testing.T, part, name string) *site {
	t.Helper()
	upper := strings.ToUpper(part)
	return siteAt(t, part, name, parts.Env(t, part, upper+"_ADDR", upper+"_DB", upper+"_USER", upper+"_PASSWORD"))
}

func siteAt(t *testing.T, part, name string, env map[string]string) *site {
	t.Helper()
	s := &site{t: t, part: part, name: name, env: env}
	s.addr = s.variable("ADDR")
	if s.postgres() {
		config, err := pgx.ParseConfig(fmt.Sprintf("postgres://%s/%s?sslmode=disable&search_path=%s", s.addr, s.variable("DB"), name))
		if err != nil {
			t.Fatal(err)
		}
		config.User = s.variable("USER")
		config.Password = s.variable("PASSWORD")
		s.db = stdlib.OpenDB(*config)
	} else {
		config := mysql.NewConfig()
		config.Net = "tcp"
		config.Addr = s.addr
		config.User = s.variable("USER")
		config.Passwd = s.variable("PASSWORD")
		config.ParseTime = true
		first, err := mysql.NewConnector(config)
		if err != nil {
			t.Fatal(err)
		}
		db := sql.OpenDB(first)
		defer db.Close()
		if _, err := db.Exec("CREATE DATABASE " + name + " CHARACTER SET utf8mb4"); err != nil {
			t.Fatal(err)
		}
		config.DBName = name
		connector, err := mysql.NewConnector(config)
		if err != nil {
			t.Fatal(err)
		}
		s.db = sql.OpenDB(connector)
	}
	t.Cleanup(s.drop)
	if s.postgres() {
		s.run("CREATE SCHEMA " + name)
	}
	return s
}

func (s *site) postgres() bool { return strings.HasPrefix(s.part, "postgres") }

// variable returns a variable that the start script of the server exports.
func (s *site) variable(name string) string { return s.env[strings.ToUpper(s.part)+"_"+name] }

func (s *site) run(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		if _, err := s.db.Exec(statement); err != nil {
			s.t.Fatalf("%.200s: %v", statement, err)
		}
	}
}

// drop removes the site, and the slot of PostgreSQL that a killed job has left.
func (s *site) drop() {
	defer s.db.Close()
	if !s.postgres() {
		s.run("DROP DATABASE " + s.name)
		return
	}
	wait.NoError(s.t, "the server notices that the slot's client is gone", func() error {
		_, err := s.db.Exec("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1", s.name)
		return err
	})
	s.run("DROP PUBLICATION IF EXISTS "+s.name, "DROP SCHEMA "+s.name+" CASCADE")
}

// url returns the URL by which jobs reach the site.
func (s *site) url() string {
	if s.postgres() {
		return "jdbc:postgresql://" + s.addr + "/" + s.variable("DB") + "?currentSchema=" + s.name
	}
	return "jdbc:mysql://" + s.addr + "/" + s.name
}

// login returns the options of a job that connect to the server.
func (s *site) login(url, user string) string {
	return fmt.Sprintf("%s = %q, %s = %q, password = %q", url, s.url(), user, s.variable("USER"), s.variable("PASSWORD"))
}

// prefix is what appears before the name of a table in the options of a source.
func (s *site) prefix() string {
	if s.postgres() {
		return s.variable("DB") + "." + s.name + "."
	}
	return s.name + "."
}

// source returns the block of a job file that follows the tables.
func (s *site) source(options string) string {
	plugin := "MySQL-CDC"
	if s.postgres() {
		plugin = "Postgres-CDC"
		options = options + fmt.Sprintf(", slot.name = %q", s.name)
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(liveTables)) {
		names = append(names, fmt.Sprintf("%q", s.prefix()+name))
	}
	return fmt.Sprintf("%s { %s, table-names = [%s], snapshot.split.size = 1500 %s }", plugin, s.login("base-url", "username"), strings.Join(names, ", "), options)
}

// sink returns the block of a job file that writes the tables.
func (s *site) sink(options string) string {
	if !s.postgres() {
		options += ", database = " + s.name
	}
	return fmt.Sprintf(`Jdbc { %s, generate_sink_sql = true, table = "${table_name}" %s }`, s.login("url", "user"), options)
}

// follows reports whether a job has written changes from the log of its source.
func (s *site) follows() bool {
	var n int
	err := s.db.QueryRow("SELECT count(*) FROM seikan_ledger WHERE split_id LIKE 'log:%'").Scan(&n)
	return err == nil && n > 0
}

// rows returns the rows of a table by their keys, as text with the names of the columns.
func (s *site) rows(table string) (map[string]string, error) {
	rows, err := s.db.Query("SELECT * FROM " + table)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	order := make([]int, len(names)) // a copy may have its columns in another order
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return strings.Compare(names[a], names[b]) })
	out := map[string]string{}
	values, into := make([]any, len(names)), make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		var key, row strings.Builder
		for _, i := range order {
			if slices.Contains(liveTables[table], names[i]) {
				fmt.Fprintf(&key, "%s ", shownValue(values[i]))
			}
			fmt.Fprintf(&row, "%s=%s ", names[i], shownValue(values[i]))
		}
		out[key.String()] = row.String()
	}
	return out, rows.Err()
}

func shownValue(v any) string {
	switch x := v.(type) {
	case nil:
		return "null"
	case []byte:
		return string(x)
	case time.Time:
		return x.Format("2006-01-02 15:04:05.000000")
	}
	return fmt.Sprint(v)
}

// difference compares the tables with those of a copy. It returns "" if they are equal.
func (s *site) difference(copied *site) string {
	for _, table := range slices.Sorted(maps.Keys(liveTables)) {
		want, err := s.rows(table)
		if err != nil {
			return err.Error()
		}
		got, err := copied.rows(table)
		if err != nil {
			return err.Error()
		}
		if text := differenceOf(want, got); text != "" {
			return table + ": " + text
		}
	}
	return ""
}

func differenceOf(want, got map[string]string) string {
	missing := 0
	extra := 0
	other := 0
	example := ""
	for key, row := range want {
		switch have, there := got[key]; {
		case !there:
			missing++
			example = "without " + row
		case have != row:
			other++
			example = "with " + have + " instead of " + row
		}
	}
	for key, row := range got {
		if _, there := want[key]; !there {
			extra++
			example = "with " + row
		}
	}
	if missing+extra+other == 0 {
		return ""
	}
	return fmt.Sprintf("of %d rows, %d are missing, %d differ, and %d should not be there: %.400s", len(want), missing, other, extra, example)
}
