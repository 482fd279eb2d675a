//go:build releases

package releases

import (
	"cmp"
	"database/sql"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/lakes"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/pymongo"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// The tests in this file let an earlier release fill a target, which must then keep its encoding.

// destination is a new target of seikan copy.
type destination struct {
	*contract.Target
	// url is that of the database, and query follows the name of a table in it.
	url, query string
	flags      []string
	refused    []string // columns that beforeNativeTypes does not write
}

func (d destination) of(table string) string { return d.url + "/" + table + d.query }

// text is a contract.SQL for queries of one column, and for other statements.
func (d *database) text(statement string) (text string, _ error) {
	rows, err := d.Query(statement)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	for err == nil && rows.Next() {
		var line sql.NullString
		err = rows.Scan(&line)
		text += line.String + "\n"
	}
	return text, cmp.Or(err, rows.Err())
}

func newReaders(s *site) *lakes.Session {
	session, err := lakes.Start("")
	must(s.t, err)
	s.t.Cleanup(func() { must(s.t, session.Close()) })
	return session
}

// keyedDestinations find a row by its key.
var keyedDestinations = map[string]func(*site) destination{
	"PostgreSQL": func(s *site) destination {
		db := s.newDatabase("postgres")
		return destination{Target: contract.InPostgreSQL(db.text), url: db.address()}
	},
	"MySQL": func(s *site) destination {
		db := s.newDatabase("mysql")
		address := strings.Replace(db.url, "jdbc:mysql://", "mysql://"+url.UserPassword(db.user, db.password).String()+"@", 1)
		return destination{Target: contract.InMySQL(db.text), url: address}
	},
	"SQLite": func(s *site) destination {
		return destination{Target: contract.InSQLite(s.newDatabase("sqlite").text), url: "sqlite:target.db"}
	},
	"ClickHouse": func(s *site) destination {
		addr, _ := newClickHouse(s)
		return destination{Target: contract.InClickHouse(addr, s.storedName()), url: clickHouseURL(s, addr)}
	},
	"MongoDB": func(s *site) destination {
		env, name := parts.Env(s.t, "mongodb", "MONGODB_URL", "MONGODB_PYTHON"), uniqueName()
		py := pymongo.Open(s.t, env, name)
		newMongoDB(s.t, env["MONGODB_URL"], name)
		return destination{Target: contract.InMongoDB(py), url: env["MONGODB_URL"] + "/" + name, query: "?authSource=admin",
			refused: []string{"m_local", "m_micro"}} // a time that the zone skips, and microseconds
	},
	"Elasticsearch": func(s *site) destination {
		seeds.Variation(s.t) // the stage has no such server
		addr := parts.Own(s.t, "elasticsearch8").Env["ELASTICSEARCH8_ADDR"]
		return destination{Target: contract.InElasticsearch(addr), url: "elasticsearch://" + addr}
	},
	"Iceberg": func(s *site) destination {
		namespace := s.path("lake", "shop")
		return destination{Target: contract.InIceberg(newReaders(s), namespace+"/"), url: "iceberg+file://" + namespace}
	},
}

// The gate tests each keyed destination with a repeated copy, a resumed follow or a targetSample.
var (
	copied   = []string{"SQLite", "MySQL"}
	sampled  = []string{"MongoDB", "Iceberg"}
	followed = []string{"PostgreSQL", "ClickHouse"}
)

// folderDestinations get new files in each run.
var folderDestinations = map[string]func(*site) destination{
	"Parquet": func(s *site) destination {
		target := contract.InParquet(newReaders(s), s.path("out"))
		return destination{Target: target, url: "out", query: "/", flags: []string{"--format", "parquet"}}
	},
	"JSON": func(s *site) destination {
		rows := func(table string) (text string, _ error) {
			names, err := filepath.Glob(s.path("out", table, "[^._]*"))
			for _, name := range names {
				text += s.read(filepath.Join("out", table, filepath.Base(name)))
			}
			return text, err
		}
		return destination{Target: contract.InJSON(rows), url: "out", query: "/", flags: []string{"--format", "json"}}
	},
}

// upgrade is a table of PostgreSQL with a UUID key, and its destination. The site has the old release.
type upgrade struct {
	*site
	*contract.Stream
	source *database
	to     destination
}

func newUpgrade(s *site, to destination) upgrade {
	s.env = []string{contract.Zone}
	u := upgrade{site: s, to: to, source: s.newDatabase("postgres")}
	u.Stream = &contract.Stream{From: contract.FromPostgreSQL(u.source.text), To: to.Target, Table: "items"}
	if s.hasOldDefaults() {
		for _, column := range to.refused {
			delete(u.From.Columns, column)
		}
	}
	must(s.t, u.Create())
	return u
}

// eachDestination runs check in parallel for each destination and release. variations are left to the release check.
func eachDestination(t *testing.T, destinations map[string]func(*site) destination, variations []string, check func(upgrade)) {
	for name, create := range destinations {
		t.Run(name, func(t *testing.T) {
			if slices.Contains(variations, name) {
				seeds.Variation(t)
			}
			t.Parallel()
			eachRelease(t, sinceConnectors, func(_ *testing.T, s *site) { check(newUpgrade(s, create(s))) })
		})
	}
}

func (u upgrade) copyTable(flags ...string) {
	u.t.Helper()
	u.run(append(append([]string{"copy", u.source.address() + "/items", u.to.of("items")}, u.to.flags...), flags...)...)
}

// await returns when a process has made a check of the stream succeed.
func await(p *process, check func() error) {
	p.t.Helper()
	wait.Equal(p.t, "the target", func() string {
		p.mustRun()
		if err := check(); err != nil {
			return err.Error()
		}
		return ""
	})
}

func TestARepeatedCopyKeepsTheEncodingOfItsTable(t *testing.T) {
	t.Parallel()
	eachDestination(t, keyedDestinations, slices.Concat(followed, sampled), func(u upgrade) {
		u.copyTable()
		must(u.t, cmp.Or(u.Sample(), u.Insert(), u.Update()))
		u.program = testbed.Seikan(u.t)
		u.copyTable()
		must(u.t, cmp.Or(u.Unchanged(), u.Delete()))
		u.copyTable("--replace")
		must(u.t, u.Unchanged())
	})
}

func TestARepeatedCopyKeepsTheEncodingOfItsFolder(t *testing.T) {
	t.Parallel()
	eachDestination(t, folderDestinations, nil, func(u upgrade) {
		u.copyTable()
		// The source keeps only the rows that the folder lacks.
		u.source.exec("CREATE TABLE copied AS TABLE items; TRUNCATE items")
		must(u.t, cmp.Or(u.Sample(), u.Insert()))
		u.program = testbed.Seikan(u.t)
		u.copyTable()
		must(u.t, u.Unchanged())

		u.source.exec("INSERT INTO items TABLE copied")
		must(u.t, cmp.Or(u.Update(), u.Delete()))
		u.copyTable("--replace")
		must(u.t, u.Unchanged())
	})
}

func TestAResumedFollowKeepsTheEncodingOfItsTable(t *testing.T) {
	t.Parallel()
	destinations := maps.Clone(keyedDestinations)
	delete(destinations, "Elasticsearch") // beforeNativeTypes does not follow a database into it
	eachDestination(t, destinations, slices.Concat(copied, sampled), func(u upgrade) {
		database := u.to.url + cmp.Or(u.to.query, "/")
		command := []string{"copy", u.source.address(), database, "--follow", "--set", "checkpoint.interval=200"}
		old := u.start(command...)
		await(old, u.Sample)
		u.waitForJob(u.jobs()[0].ID, "follows changes", hasTable("items", following))
		old.stop(syscall.SIGINT)

		must(u.t, cmp.Or(u.Insert(), u.Update(), u.Delete()))
		u.program = testbed.Seikan(u.t)
		await(u.start(command...), u.Unchanged)
	})
}

// TestARestoredJobKeepsItsTypes adds a table before the restore, because one that exists keeps its types in any mode.
func TestARestoredJobKeepsItsTypes(t *testing.T) {
	t.Parallel()
	const native = "types = native"
	for name, c := range map[string]struct {
		release               string // that begins the job; "" for the current program
		before, after, stored string
	}{
		"without native types, then native": {release: beforeNativeTypes, after: native, stored: "longtext"},
		"released compatible, then native":  {release: testbed.Previous, after: native, stored: "longtext"},
		"released native, then compatible":  {release: testbed.Previous, before: native, stored: "json"},
		"compatible, then native":           {after: native, stored: "longtext"},
		"native, then compatible":           {before: native, stored: "json"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "compatible, then native" || name == "released native, then compatible" {
				seeds.Variation(t) // the other program begins with the same types
			}
			t.Parallel()
			s := newSite(t, testbed.Seikan(t))
			if c.release != "" {
				s.program = testbed.At(t, c.release)
			}
			source, target := s.newDatabase("postgres"), s.newDatabase("mysql")
			copyNewTable := func(table, types string, args ...string) *process {
				source.exec("CREATE TABLE " + table + " (id int PRIMARY KEY, doc jsonb)")
				source.exec("INSERT INTO " + table + " VALUES (1, '{}')")
				p := s.start(append([]string{"run", writePatternJob(s, source, target, types)}, args...)...)
				await(p, func() error { return target.QueryRow("SELECT id FROM " + table).Scan(new(int)) })
				return p
			}
			first := copyNewTable("early", c.before, "--job-id", "1")
			s.waitForCheckpoint("1")
			first.stop(syscall.SIGKILL)

			s.program = testbed.Seikan(t)
			copyNewTable("late", c.after, "--restore", "1")
			const query = "SELECT table_name, data_type FROM information_schema.columns " +
				"WHERE table_schema = DATABASE() AND column_name = 'doc'"
			sameRows(t, "the types", target.rows(query), []string{"early," + c.stored, "late," + c.stored})
		})
	}
}

// writePatternJob writes a job that follows all tables of a PostgreSQL database.
func writePatternJob(s *site, source, target *database, env string) string {
	return s.write("live.conf", fmt.Sprintf(`env { job.mode = STREAMING, job.name = live, checkpoint.interval = 300
  %s }
source { Postgres-CDC { slot.name = %s, base-url = %q, username = %q, password = %q
  table-pattern = "%[2]s[.]public[.].*", table-discovery.interval-millis = 200 } }
sink { %[6]s }`, env, source.name, source.url, source.user, source.password, target.sink("${table_name}", "")))
}
