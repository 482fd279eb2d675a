package roundtrip

import (
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

var sources = []string{"in.csv", "in.tsv", "in.jsonl", "in.xml"}

// trip is a series of copies.
type trip struct {
	*testing.T
	dir      string
	said     string // their error output
	zoneless bool   // the target stores an instant as its time in UTC
}

func newTrip(t *testing.T) *trip {
	p := &trip{T: t, dir: t.TempDir()}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(p.said)
		}
	})
	return p
}

func (p *trip) path(name string) string { return filepath.Join(p.dir, name) }

func (p *trip) try(args ...string) ([]byte, error) {
	c := testbed.Command(p.T, p.path("state"), append([]string{"copy", "-q"}, args...)...)
	var said strings.Builder
	c.Stderr = &said
	out, err := c.Output()
	p.said += said.String()
	return out, err
}

func (p *trip) copy(args ...string) []byte {
	p.Helper()
	out, err := p.try(args...)
	if err != nil {
		p.Fatalf("copy %s: %v", args, err)
	}
	return out
}

// noted reports whether a note has announced the change of a value.
func (p *trip) noted(column, want, got string) bool {
	if p.zoneless && same(want, got+"Z") {
		return true
	}
	if got != "" && !same(strings.Replace(want, ",", ".", 1), got) {
		return false
	}
	note := `Numbers are read like \S+`
	if got == "" {
		note = regexp.QuoteMeta(strconv.Quote(want)) + " is read as null"
	}
	return regexp.MustCompile(note + ` in columns? (\w+, )*` + column + `\b`).MatchString(p.said)
}

// thereAndBack copies tables from each source to a new target and back.
func thereAndBack(t *testing.T, target func(p *trip) string) {
	eachSource(t, func(p *trip, r *rand.Rand, source string) {
		rows := generate(r, chooseKinds(r, columns), 0, 30, 25)
		to := target(p)
		p.copy(rows.write(p, p.path(source)), to)
		rows.compare(p, p.copy(to, "-", "--format", "json"), p.noted)
	})
}

func eachSource(t *testing.T, test func(p *trip, r *rand.Rand, source string)) {
	seeds.Each(t, 1, 30, func(t *testing.T, seed uint64) {
		seeds.VariationOfRegression(t, seed)
		for _, source := range sources {
			t.Run(source, func(t *testing.T) {
				test(newTrip(t), rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(t.Name()))))), source)
			})
		}
	})
}

// drift copies a second table with other values and more columns into the table of the first.
func drift(t *testing.T, target func(p *trip) string) {
	eachSource(t, func(p *trip, r *rand.Rand, source string) {
		of, to := chooseKinds(r, columns), target(p)
		first := generate(r, of[:columns-2], 0, 20, -1)
		second := generate(r, of, 20, 20, 15)
		second[0][columns] = "new"
		p.copy(first.write(p, p.path(source)), to)
		_, err := p.try(second.write(p, p.path(source)), to)
		if hasRemedy := strings.Contains(p.said, "--evolve") || strings.Contains(p.said, "Correct the value"); err == nil || !hasRemedy {
			p.Fatalf("the second copy does not fail with a remedy: %v", err)
		}
		first.compare(p, p.copy(to, "-", "--format", "json"), p.noted)
		p.copy(p.path(source), to, "--evolve")
		append(first, second...).compare(p, p.copy(to, "-", "--format", "json"), func(column, want, got string) bool {
			// The database spells the old values of a column that becomes text. New values get the type of the table.
			respelled := (got == map[string]string{"true": "1", "false": "0"}[want] && got != "") || same(want, strings.TrimSuffix(got, "+00")+"Z") || same(want+" 00:00:00", strings.TrimSuffix(got, "Z"))
			return p.noted(column, want, got) || respelled
		})
	})
}

func TestFiles(t *testing.T) {
	for _, name := range []string{"out.csv", "out.tsv.gz", "out.jsonl", "out.xml", "out.xlsx", "out.parquet", "out.orc", "out.avro"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			thereAndBack(t, func(p *trip) string { return p.path(name) })
		})
	}
}

func TestSQLite(t *testing.T) {
	t.Parallel()
	target := func(p *trip) string { return "sqlite:" + p.path("out.db/t") }
	t.Run("new", func(t *testing.T) { thereAndBack(t, target) })
	t.Run("drift", func(t *testing.T) { drift(t, target) })
}

func TestValuesBeyondTheSample(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	eachSource(t, func(p *trip, r *rand.Rand, source string) {
		rows := generate(r, chooseKinds(r, 3), 0, 20_000, 1500)
		for i := range rows {
			rows[i] = append(rows[i], strings.Repeat("x", 200))
		}
		p.copy(rows.write(p, p.path(source)), p.path("out.parquet"))
		rows.compare(p, p.copy(p.path("out.parquet"), "-", "--format", "json"), p.noted)
	})
}
