package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"seikan/appliance/testbed"
)

// apitapTransfer gets the source, the target and the mode.
const apitapTransfer = `import apitap, sys; apitap.transfer(sys.argv[1], sys.argv[2], table="items", mode=sys.argv[3])`

var (
	apitapMean         = target{"Eight routes, geometric mean", "Speed against apitap", 1, 1.3}
	apitapWorst        = target{"Eight routes, the worst", "Speed against apitap", 0.9, 1.1}
	apitapWorstCPU     = target{"Five loads, the worst", "CPU speed against apitap", 0.65, 1}
	apitapWorstLimited = target{"Eight routes on half a core, the worst", "Speed against apitap", 0.8, 1.1}

	apitapServers = []string{"postgres17", "mysql", "clickhouse"}

	// caughtUp finds the time of the first step of a cutover after the last change is committed.
	caughtUp = regexp.MustCompile(`(?m)^(\S+ \S+) .* cutting over step=rows`)
)

// race runs Seikan and apitap on the same routes.
type race struct {
	*routeMap
	limits *testbed.ControlGroup // of the measured commands, or nil
	// The ratios of each round, for each route that is done. Those of CPU time are only of the loads.
	speeds, cpuSpeeds [][]float64
	cutovers          []float64 // seconds, in the runs of the present route
}

// apitap compares loads and changes with the fastest loader that we know.
func (b *bench) apitap() error {
	r := &race{}
	if err := r.runRoutes(b, "Each tool may use the whole machine."); err != nil || b.dueling() {
		return err
	}
	b.figure(apitapMean, r.rows, []float64{geometricMean(r.speeds)})
	b.figure(apitapWorst, r.rows, worst(r.speeds))
	b.figure(apitapWorstCPU, r.rows, worst(r.cpuSpeeds))
	return nil
}

// apitapLimited is apitap with the tools in a small container. It needs root.
func (b *bench) apitapLimited() error {
	limits, err := testbed.NewControlGroup(0.5, 256<<20)
	if err != nil {
		return err
	}
	r := &race{limits: limits}
	err = r.runRoutes(b, "Each tool has half a core and 256 MiB; the servers have no limits.")
	if err == nil && !b.dueling() {
		b.figure(apitapWorstLimited, r.rows, worst(r.speeds))
	}
	return errors.Join(err, limits.Remove())
}

// runRoutes measures all routes. One that fails is in the error, and the others still run.
func (r *race) runRoutes(b *bench, conditions string) (failed error) {
	if r.routeMap, failed = b.fillSources(); failed != nil {
		return failed
	}
	r.printf("\n%s rows of 17 columns; the changes are updates of %s of them. %s\n", count(r.rows), count(r.changed), conditions)
	r.printf("Pairs are Seikan's figure and apitap's. Speeds are apitap's time divided by Seikan's.\n")
	r.printf("Seikan's time for changes includes a cutover; the last column is the part after the last change is committed.\n\n")
	r.printf("| Route | Seconds | CPU seconds | MiB | Speed | CPU speed | Cutover |\n|---|---|---|---|---|---|---|\n")
	for _, route := range r.routes() {
		if err := r.runRoute(route); err != nil {
			r.printf("| %s | **failed** |\n", route.name())
			failed = errors.Join(failed, fmt.Errorf("%s: %w", route.name(), err))
		}
	}
	if failed == nil && !r.dueling() {
		r.printf("\nGeometric mean of the speeds: %.2f.\n", geometricMean(r.speeds))
	}
	return failed
}

// runRoute measures a route, and prints its line.
func (r *race) runRoute(route route) error {
	r.cutovers = nil
	run, err := r.prepare(route)
	if err != nil {
		return err
	}
	if r.dueling() {
		return r.duel(route.name(), run)
	}
	runs, err := r.inTurns(r.env["PEERS_APITAP_PYTHON"], rounds, nil, run)
	if err != nil {
		return err
	}
	ours, theirs := typical(runs[ourSide]), typical(runs[otherSide])
	speeds, cpuSpeeds := ratios(runs[otherSide], runs[ourSide], wall), ratios(runs[otherSide], runs[ourSide], cpu)
	r.speeds = append(r.speeds, speeds)
	var cutover string
	switch {
	case !route.changes:
		r.cpuSpeeds = append(r.cpuSpeeds, cpuSpeeds)
	case len(r.cutovers) < rounds:
		cutover = "**not in the log**"
	default:
		cutover = fmt.Sprintf("%.2f s, %.0f%%", median(r.cutovers), 100*median(r.cutovers)/ours.wall)
	}
	r.printf("| %s | %.2f, %.2f | %.2f, %.2f | %.0f, %.0f | %s | %s | %s |\n", route.name(),
		ours.wall, theirs.wall, ours.cpu, theirs.cpu, ours.rss, theirs.rss, spread(speeds), spread(cpuSpeeds), cutover)
	return nil
}

// prepare returns a function that runs a route once, with the tool whose turn it is.
func (r *race) prepare(route route) (func() (cost, error), error) {
	if route.changes {
		return func() (cost, error) { return r.catchUpOn(route) }, r.renewChanging(route.from)
	}
	want, err := route.from.sums()
	return func() (cost, error) {
		if err := r.reset(); err != nil {
			return cost{}, err
		}
		c, _, err := r.timed(r.loadCommand(route))
		return c, cmp.Or(err, expect(want)(route.to.sums()))
	}, err
}

func (r *race) isApitapsTurn() bool { return r.side == otherSide && !r.dueling() }

func (r *race) transfer(route route, mode string) []string {
	return []string{r.bin, "-c", apitapTransfer, route.from.url, route.to.url, mode}
}

func (r *race) loadCommand(route route) []string {
	if !r.isApitapsTurn() {
		return []string{r.bin, "copy", route.from.url + "/items", route.to.url + "/items"}
	}
	load := r.transfer(route, "replace")
	if route.to.db.product != "postgresql" {
		return load
	}
	// Seikan builds the primary key, and apitap does not.
	return slices.Concat(script(`"$@"`, route.to.db.shell()+" -c 'ALTER TABLE items ADD PRIMARY KEY (id)'"), []string{"bash"}, load)
}

// catchUpOn copies the table, updates some rows, and measures how the tool applies those changes.
func (r *race) catchUpOn(route route) (cost, error) {
	if err := r.reset(); err != nil {
		return cost{}, err
	}
	apply, err := r.snapshot(route)
	if err != nil {
		return cost{}, err
	}
	if err := route.from.db.exec("%s", lineUpdates(r.changed)); err != nil {
		return cost{}, err
	}
	c, log, err := r.timed(apply)
	if err != nil {
		return c, err
	}
	if began, found := cutoverStart(log); found {
		r.cutovers = append(r.cutovers, time.Since(began).Seconds())
	}
	want, err := route.from.sums()
	return c, cmp.Or(err, expect(want)(route.to.sums()))
}

// cutoverStart returns when a run of Seikan had caught up.
func cutoverStart(log []byte) (at time.Time, found bool) {
	line := caughtUp.FindSubmatch(log)
	if line == nil {
		return at, false
	}
	at, err := time.ParseInLocation("2006-01-02 15:04:05,000", string(line[1]), time.Local)
	return at, err == nil
}

// snapshot starts a mirror and stops it when the table is copied. It returns the command that applies later changes, and ends.
func (r *race) snapshot(route route) ([]string, error) {
	if r.isApitapsTurn() {
		args := r.transfer(route, "log_based")
		_, err := r.once(nil, args[0], args[1:]...)
		return args, err
	}
	mirror, err := r.spawn(r.bin, "copy", route.from.url, route.to.url, "--follow", "-o", "summary")
	if err != nil {
		return nil, err
	}
	defer mirror.kill()
	if err := r.awaitLine(mirror, "Following"); err != nil {
		return nil, err
	}
	// A cutover is Seikan's only way to stop at the end of the log.
	return []string{r.bin, "copy", route.from.url, route.to.url, "--follow", "--cutover", "--verify=false"}, mirror.stop()
}

// reset deletes all that an earlier run has left.
func (r *race) reset() error { return cmp.Or(os.RemoveAll(r.state()), r.emptyTargets()) }

// timed measures a command under the limits, and returns what it has printed, except in a duel.
func (r *race) timed(args []string) (cost, []byte, error) {
	if r.limits != nil {
		args = r.limits.Command(args)
	}
	if r.dueling() {
		c, err := r.once(nil, args[0], args[1:]...)
		return c, nil, err
	}
	// The peak memory of our child starts at ours, which can be more than apitap needs. GNU time is a small parent.
	peak := filepath.Join(r.dir, "peak")
	var log bytes.Buffer
	c, err := r.recorded(&log, r.patience(), "/usr/bin/time", append([]string{"-f", "%M", "-o", peak}, args...)...)
	if err != nil {
		return c, nil, err
	}
	kib, readErr := os.ReadFile(peak)
	_, err = fmt.Sscan(string(kib), &c.rss)
	c.rss /= 1024
	return c, log.Bytes(), cmp.Or(readErr, err)
}

// geometricMean is that of the medians of some routes.
func geometricMean(routes [][]float64) float64 {
	product := 1.0
	for _, values := range routes {
		product *= median(values)
	}
	return math.Pow(product, 1/float64(len(routes)))
}

// worst returns the values of the route with the lowest median.
func worst(routes [][]float64) []float64 {
	return slices.MinFunc(routes, func(x, y []float64) int { return cmp.Compare(median(x), median(y)) })
}
