package endtoend

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// liveJob reads the tables for some seconds.
const liveJob = `
env { job.name = "live", job.mode = STREAMING, parallelism = ${parallelism}, checkpoint.interval = 200, read_limit.rows_per_second = 10000 }
source { %s }
sink { %s }
`

// liveCopy is a job that follows tables. Tests kill it and start it again.
type liveCopy struct {
	t      *testing.T
	place  place
	conf   string
	random *rand.Rand
	label  string // says what has happened in a round
	id     string // of the job, or last if it is not known yet
	job    *exec.Cmd
	run    underway
}

var submittedID = regexp.MustCompile(`Submit job finished, job id: (\d+)`)

func newLiveCopy(t *testing.T, source, sink string, seed uint64) *liveCopy {
	t.Helper()
	c := &liveCopy{t: t, place: newPlace(t), id: "last", random: rand.New(rand.NewPCG(seed, 20)), label: "the copy"}
	c.conf = c.place.write("job.conf", fmt.Sprintf(liveJob, source, sink))
	c.start()
	return c
}

func (c *liveCopy) start() {
	c.t.Helper()
	c.job = command(c.t, c.place.path("state"), "run", c.conf, "--restore", c.id, "-i", fmt.Sprint("parallelism=", 1+c.random.IntN(3)))
	c.run = start(c.t, c.job)
}

func (c *liveCopy) note(format string, args ...any) { c.label += ", " + fmt.Sprintf(format, args...) }

// kill ends the process with SIGKILL, and restores the job.
func (c *liveCopy) kill() {
	c.t.Helper()
	c.note("kill")
	c.end()
	c.restore()
}

// restore starts the job again after its end.
func (c *liveCopy) restore() {
	c.t.Helper()
	if id := submittedID.FindStringSubmatch(c.run.out.String()); id != nil {
		c.id = id[1]
	}
	c.start()
}

// end kills the process. It must not have ended by itself.
func (c *liveCopy) end() {
	c.t.Helper()
	select {
	case err := <-c.run.ended:
		c.t.Fatalf("%s: the job has ended: %v", c.label, err)
	default:
		_ = c.job.Process.Kill() // it runs
		<-c.run.ended
	}
}

// wait waits until difference returns nothing.
func (c *liveCopy) wait(difference func() string) {
	c.t.Helper()
	wait.Equal(c.t, c.label, func() string {
		text := difference()
		if text != "" && len(c.run.ended) > 0 {
			c.t.Fatalf("%s: the job has ended: %v", c.label, <-c.run.ended)
		}
		return text
	})
}

// cut interrupts all connections through a proxy for up to a second. It waits until the job runs: one that cannot connect does not start.
func (c *liveCopy) cut(p *proxy, what string) {
	c.t.Helper()
	wait.For(c.t, "the job runs", func() bool {
		return len(c.run.ended) > 0 || strings.Contains(c.run.out.String(), "Submit job finished")
	})
	c.note("cut %s", what)
	p.enable(false)
	<-time.After(time.Duration(c.random.IntN(1000)) * time.Millisecond)
	p.enable(true)
}

// through lets jobs reach a site through a proxy.
func (s *site) through() *proxy {
	s.t.Helper()
	p := newProxy(s.t, s.name, s.addr)
	s.addr = p.address
	return p
}

// live runs a test for each round, with its own seed. All rounds have other names for what they create.
func live(t *testing.T, name string, round func(t *testing.T, name string, seed uint64)) {
	t.Helper()
	seeds.Each(t, 1, 100, func(t *testing.T, seed uint64) { round(t, uniqueName(name), seed) })
}

// disturb kills the job and cuts its connections, four times in all.
func (c *liveCopy) disturb(proxies map[string]*proxy) {
	c.t.Helper()
	names := slices.Sorted(maps.Keys(proxies))
	for range 4 {
		<-time.After(time.Duration(500+c.random.IntN(2000)) * time.Millisecond)
		if i := c.random.IntN(2 * len(names)); i < len(names) {
			c.cut(proxies[names[i]], names[i])
		} else {
			c.kill()
		}
	}
}
