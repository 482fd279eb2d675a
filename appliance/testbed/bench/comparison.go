package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	ourName  = "Seikan"
	defaults = "defaults"
	// A peer that takes more than this multiple of our time runs only once.
	closeEnough = 3
)

// entrant is a tool with one choice of settings.
type entrant struct {
	tool, settings string
	args           []string
}

// everydayLoad is a copy that several tools can do.
type everydayLoad struct {
	target   target // without a baseline, only its path counts
	baseline string
	toFile   bool
	once     string // a tool that needs no second run
	ours     []string
	peers    [][]entrant // for each tool, the settings that are probably faster come first
}

// comparison runs several tools on the same source, and checks what each has written.
type comparison struct {
	*bench
	target        database
	scratch       string // has the files that a tool writes
	filled        int64  // rows in the source
	query, digest string // a query of the target, and its expected result
}

// comparison returns one whose target is a new database on the server of a part.
func (b *bench) comparison(part string) *comparison {
	return &comparison{bench: b, target: b.database(part).sibling("target"), scratch: filepath.Join(b.dir, "scratch")}
}

// expectAs makes the target's check a query that must have the same result as in the source.
func (p *comparison) expectAs(source database, rows int64, query string) (err error) {
	p.filled, p.query = rows, query
	p.digest, err = source.query(query)
	return err
}

// printHeading starts the table that compare adds to.
func (p *comparison) printHeading(data string) {
	p.printf("\n%s. Speed is the tool's time divided by Seikan's. Memory is that of the largest process.\n\n", data)
	p.printf("| Load | Tool | Time | CPU time | Memory | Seikan's speed | Runs | Better settings | Other settings |\n")
	p.printf("|---|---|---|---|---|---|---|---|---|\n")
}

func (b *bench) copyCommand(from, to string) []string { return []string{b.bin, "copy", "-q", from, to} }

// script returns a command that runs lines of Bash until one fails.
func script(lines ...string) []string {
	return []string{"bash", "-eo", "pipefail", "-c", strings.Join(lines, "\n")}
}

func (p *comparison) output() string { return filepath.Join(p.scratch, "out.csv") }

// checked runs a command with an empty target, and then compares the target with the source.
func (p *comparison) checked(l everydayLoad, args []string, limit time.Duration) (cost, error) {
	if err := cmp.Or(os.RemoveAll(p.scratch), os.RemoveAll(p.state()), os.Mkdir(p.scratch, 0o755), p.target.recreate()); err != nil {
		return cost{}, err
	}
	c, err := p.within(limit, args[0], args[1:]...)
	if err != nil {
		return c, err
	}
	if l.toFile {
		return c, expect(p.digest)(p.duckQuery("%s '%s'", itemDigest, p.output()))
	}
	return c, expect(p.digest)(p.target.query(p.query))
}

// byProgram runs a load with the build whose turn it is.
func (p *comparison) byProgram(l everydayLoad) (cost, error) {
	return p.checked(l, append([]string{p.bin}, l.ours[1:]...), p.patience())
}

// standing is how a tool has done with its better settings.
type standing struct {
	entrant
	runs   []cost
	others string // how it did with the other settings
}

// better runs a tool once with each of its settings, but no longer than with the best so far. It fails if no settings work.
func (p *comparison) better(l everydayLoad, choices []entrant) (*standing, error) {
	var best *standing
	var others []string
	var failed error
	limit := p.patience()
	for _, e := range choices {
		c, err := p.checked(l, e.args, limit)
		switch {
		case errors.Is(err, errTooSlow) && best != nil:
			others = append(others, e.settings+": slower, stopped")
		case err != nil:
			fmt.Fprintf(os.Stderr, "bench: %s, %s: %v\n", e.tool, e.settings, err)
			others = append(others, e.settings+": **failed**")
			failed = errors.Join(failed, err)
		default:
			if best != nil {
				others = append(others, fmt.Sprintf("%s: %.1f s", best.settings, best.runs[0].wall))
			}
			best = &standing{entrant: e, runs: []cost{c}}
			limit = time.Duration(c.wall * float64(time.Second))
		}
	}
	if best == nil {
		return nil, fmt.Errorf("%s with %s: %w", l.target.path, choices[0].tool, failed)
	}
	best.others = strings.Join(others, "; ")
	return best, nil
}

// compare measures a load with all tools. A peer that fails is left out, and is in the error.
func (p *comparison) compare(l everydayLoad) (failed error) {
	if p.dueling() {
		return p.duel(l.target.path, func() (cost, error) { return p.byProgram(l) })
	}
	ours, err := p.better(l, []entrant{{ourName, defaults, l.ours}})
	if err != nil {
		return err
	}
	all := []*standing{ours}
	for _, choices := range l.peers {
		peer, err := p.better(l, choices)
		if err == nil {
			all = append(all, peer)
		}
		failed = errors.Join(failed, err)
	}
	for range rounds - 1 {
		for _, s := range all {
			if s.tool == l.once || s.runs[0].wall > closeEnough*ours.runs[0].wall {
				continue
			}
			c, err := p.checked(l, s.args, p.patience())
			if err == nil {
				s.runs = append(s.runs, c)
			}
			failed = errors.Join(failed, err)
		}
	}
	for _, s := range all {
		c := typical(s.runs)
		speeds := ratios(s.runs, ours.runs, wall)
		speed := spread(speeds)
		if s == ours {
			speed = ""
		}
		p.printf("| %s | %s | %.1f s | %.1f s | %.0f MiB | %s | %d | %s | %s |\n",
			l.target.path, s.tool, c.wall, c.cpu, c.rss, speed, len(s.runs), s.settings, s.others)
		p.result.Bars = append(p.result.Bars, bar{fmt.Sprintf("%s, %s rows: elapsed time", l.target.path, count(p.filled)), s.tool, c.wall})
		switch {
		case s.tool != l.baseline:
		case l.target.goal < l.target.must:
			p.figure(l.target, p.filled, ratios(ours.runs, s.runs, wall))
		default:
			p.figure(l.target, p.filled, speeds)
		}
	}
	return failed
}
