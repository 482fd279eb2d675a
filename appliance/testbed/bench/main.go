// Command bench measures the program on generated data, beside the tools that a user would pick instead. It writes Markdown tables
// (results.md) and a chart (peers.svg) into its directory, after each group. Start with the table of groups below.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"seikan/appliance/testbed/parts"
)

// group is a set of measurements with servers of its own, unless it shares them.
type group struct {
	name    string
	measure func(*bench) error
	servers []string
	// disposable servers start sooner and sync nothing. That suits a group that does not compare elapsed times.
	disposable bool
	charted    bool // its bars are in the chart
	long       bool // its time limit is higher
	noDuel     bool // -against leaves it out
	shares     bool // it leaves its servers and their data to the next group, if that shares the same servers
}

// groups run in this order: first those with targets, then the others.
var groups = []group{
	{name: "start", measure: (*bench).start},
	{name: "peers", measure: (*bench).peers, servers: []string{"postgres", "mariadb"}, charted: true},
	{name: "apitap", measure: (*bench).apitap, servers: apitapServers, long: true, shares: true},
	{name: "apitap-limited", measure: (*bench).apitapLimited, servers: apitapServers, long: true, shares: true},
	{name: "floor", measure: (*bench).floor, servers: []string{"postgres"}},
	{name: "mydumper", measure: (*bench).mydumper, servers: []string{"mariadb"}, charted: true},
	{name: "distance", measure: (*bench).distance, servers: []string{"postgres", "toxiproxy"}},
	{name: "existing", measure: (*bench).existing, servers: []string{"postgres", "toxiproxy"}},
	{name: "records", measure: (*bench).records, servers: []string{"postgres", "toxiproxy"}},
	{name: "debezium", measure: (*bench).debezium, servers: []string{"postgres"}, charted: true},
	{name: "conversions", measure: (*bench).conversions},
	{name: "pushdown", measure: (*bench).pushdown, servers: []string{"postgres"}},
	{name: "tables", measure: (*bench).tables, servers: []string{"postgres"}},
	{name: "replication", measure: (*bench).replication, servers: []string{"postgres", "postgres17"}},
	{name: "changes", measure: (*bench).changes, servers: []string{"postgres", "postgres17", "mysql"}},
	{name: "kafka", measure: (*bench).kafka, servers: []string{"kafka"}},
	{name: "clickhouse", measure: (*bench).clickhouse, servers: []string{"clickhouse"}},
	{name: "iceberg", measure: (*bench).iceberg, servers: []string{"iceberg"}, disposable: true},
	{name: "rabbitmq", measure: (*bench).rabbitmq, servers: []string{"rabbitmq"}},
	{name: "hosted", measure: (*bench).hosted, servers: []string{"seatunnel", "connectorjars"}, noDuel: true},

	{name: "seatunnel", measure: (*bench).seatunnel, servers: []string{"seatunnel", "postgres", "mysql56"}, long: true, noDuel: true},
	{name: "table", measure: (*bench).table},
	{name: "databases", measure: (*bench).databases, servers: []string{"postgres", "mysql"}},
	{name: "objects", measure: (*bench).objects, servers: []string{"s3"}},
	{name: "messages", measure: (*bench).messages, servers: []string{"rabbitmq", "influxdb"}},
	{name: "mongodb", measure: (*bench).mongodb, servers: []string{"mongodb", "postgres"}},
	{name: "stores", measure: (*bench).stores, servers: []string{"redis", "elasticsearch8"}},
	{name: "hive", measure: (*bench).hive, servers: []string{"hive"}, disposable: true},
	{name: "bridge", measure: (*bench).bridge, servers: []string{"jdbc", "postgres"}},
	{name: "clickhouse-cdc", measure: (*bench).clickhouseChanges, servers: []string{"clickhouse", "postgres"}},
	{name: "iceberg-cdc", measure: (*bench).icebergChanges, servers: []string{"iceberg", "postgres"}, disposable: true},
	{name: "storage", measure: (*bench).storage, servers: []string{"s3"}, noDuel: true},
	{name: "checkpoints", measure: (*bench).checkpoints},
	{name: "analysts", measure: (*bench).analysts, noDuel: true},
}

// rounds is how often a job and its baseline alternate.
var rounds = 5

// bench is what a group works with.
type bench struct {
	ctx      context.Context // ends at an interrupt
	dir, bin string
	scale    float64
	env      map[string]string // the exports of the peers and of the group's servers
	duck     string            // a Python with DuckDB and Polars
	result   *result           // of the group

	other    string // the program of -against
	side     string // whose program bin is
	profiles string // the folder for CPU profiles, or empty

	input string // the file of generate
	rows  int64  // in that file
}

func main() {
	var names []string
	for _, g := range groups {
		names = append(names, g.name)
	}
	b := bench{side: ourSide}
	flag.StringVar(&b.dir, "dir", "build/bench", "where data and results go")
	flag.StringVar(&b.bin, "bin", "bin/seikan", "the program")
	flag.Float64Var(&b.scale, "scale", 1, "a factor for all sizes")
	flag.IntVar(&rounds, "rounds", rounds, "how often a job and its baseline alternate")
	only := flag.String("only", "", "some of these groups, separated by commas: "+strings.Join(names, ", "))
	install := flag.Bool("install", false, "install what the groups need, and measure nothing")
	flag.StringVar(&b.other, "against", "", "compare with this program or commit instead of the peers")
	profile := flag.String("profile", "", "run without the peers, and write the program's merged CPU profile to this file")
	kind := flag.String("move", "", "put a gigabyte to that kind of store: what a measured process does")
	server := flag.String("copy", "", "copy a topic on that Kafka broker: what a measured process does")
	flag.Parse()
	chosen, err := choose(*only)
	switch {
	case err != nil:
	case *kind != "":
		err = move(*kind, b.dir)
	case *server != "":
		err = copyTopic(*server)
	case *install:
		err = installFor(chosen)
	case *profile != "":
		err = b.profile(chosen, *profile)
	default:
		err = b.run(chosen)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// choose returns the groups in a list of names, or all groups for an empty list.
func choose(list string) ([]group, error) {
	if list == "" {
		return groups, nil
	}
	var chosen []group
	for name := range strings.SplitSeq(list, ",") {
		i := slices.IndexFunc(groups, func(g group) bool { return g.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no group %q; -help lists the groups", name)
		}
		chosen = append(chosen, groups[i])
	}
	return chosen, nil
}

// installFor installs in advance what the groups would install when they run.
func installFor(chosen []group) error {
	needed := []string{"lakereaders", "peers"}
	for _, g := range chosen {
		needed = append(needed, g.servers...)
	}
	slices.Sort(needed)
	_, err := earlierRelease()
	for _, part := range slices.Compact(needed) {
		err = errors.Join(err, said(parts.Command(part, "install")))
	}
	return err
}

// run measures the groups. A group that fails is reported, and the others still run.
func (b bench) run(chosen []group) (err error) {
	var stop func()
	b.ctx, stop = signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if b.dir, err = filepath.Abs(b.dir); err != nil {
		return err
	}
	if b.bin, err = filepath.Abs(b.bin); err != nil {
		return err
	}
	if b.dueling() {
		if b.other, err = findBuild(b.other); err != nil {
			return err
		}
		b.dir = filepath.Join(b.dir, "against")
	}
	if b.env, err = parts.Start("peers"); err != nil {
		return err
	}
	b.duck = b.env["PEERS_PYTHON"]
	all, err := b.openReport()
	if err != nil {
		return err
	}
	fmt.Print(all.Heading)
	var servers groupServers
	defer func() { err = errors.Join(err, servers.close()) }()
	var failed []string
	for _, g := range chosen {
		if b.ctx.Err() != nil {
			break
		}
		fmt.Printf("\n## %s\n", g.name)
		if b.dueling() && g.noDuel {
			fmt.Println("This group cannot compare two builds.")
			continue
		}
		began := time.Now()
		b.result = &result{Figures: map[string]string{}, Growth: map[string]string{}}
		if err := b.runGroup(g, &servers); err != nil {
			fmt.Fprintf(os.Stderr, "bench: %s failed: %v\n", g.name, err)
			b.result.Failure = err.Error()
			failed = append(failed, g.name)
		}
		b.result.Took = time.Since(began).Round(time.Second)
		fmt.Printf("\n%s took %s.\n", g.name, b.result.Took)
		all.Groups[g.name] = b.result
		if err := all.write(b.dir); err != nil {
			return err
		}
	}
	fmt.Printf("\n%s\nAll results are in %s.\n", all.summary(), filepath.Join(b.dir, resultsFile))
	if failed != nil {
		return fmt.Errorf("these groups failed: %s", strings.Join(failed, ", "))
	}
	return b.ctx.Err()
}

// groupServers are the servers of the present group, or those that the last one has left.
type groupServers struct {
	running *parts.Supervisor // or nil
	names   []string
}

// reserve returns the servers of a group, which are new unless it shares them.
func (s *groupServers) reserve(g group) (_ *parts.Supervisor, err error) {
	if s.running != nil && g.shares && slices.Equal(s.names, g.servers) {
		return s.running, nil
	}
	if err := s.close(); err != nil {
		return nil, err
	}
	var settings []string
	if !g.disposable {
		settings = []string{"PARTS_DISPOSABLE="}
	}
	s.names = g.servers
	s.running, err = parts.NewSupervisor(g.servers, settings...)
	return s.running, err
}

func (s *groupServers) close() error {
	if s.running == nil {
		return nil
	}
	defer func() { s.running = nil }()
	return s.running.Close()
}

// runGroup gives a group its servers and an empty directory, and removes both afterwards. A group that fails keeps its directory,
// and shares no servers.
func (b bench) runGroup(g group, all *groupServers) (err error) {
	servers, err := all.reserve(g)
	if err != nil {
		return err
	}
	b.dir = filepath.Join(b.dir, "work", g.name)
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
		if err != nil || !g.shares {
			err = errors.Join(err, all.close())
		}
		if err == nil {
			err = os.RemoveAll(b.dir)
		}
	}()
	if err := errors.Join(os.RemoveAll(b.dir), os.MkdirAll(b.dir, 0o755), servers.Start()); err != nil {
		return err
	}
	maps.Copy(servers.Env, b.env)
	b.env = servers.Env
	for name, value := range b.env {
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	if err := b.printVersions(g.servers); err != nil {
		return err
	}
	limit := time.Duration(max(rounds, 3)) * b.patience()
	if g.long {
		limit *= 4
	}
	var cancel func()
	b.ctx, cancel = context.WithTimeoutCause(b.ctx, limit, errTooSlow)
	defer cancel()
	// A query that hangs ends with its server. Kill fails if the group has none.
	stop := context.AfterFunc(b.ctx, func() { _ = servers.Kill() })
	defer stop()
	return errors.Join(g.measure(&b), context.Cause(b.ctx))
}

// sized applies -scale to a size.
func (b *bench) sized(n int64) int64 { return max(int64(float64(n)*b.scale), 10) }
