package viewstest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"seikan/db/views"
)

// History is what was generated.
type History struct {
	Size
	runs        []*run
	events      []happened
	skips       []views.Skip
	checkpoints []views.Checkpoint
	measures    []views.Measures // of nodes
	nodes       []views.Node
}

// run is a run with what only the writer needs.
type run struct {
	views.Run
	job  *job
	node int // on which its tasks run
	code string

	plannedMS int64
}

type happened struct {
	views.Event
	failure *views.Exception
}

type generator struct {
	*History
	*rand.Rand
	ids int64
}

// generate makes up a history.
func generate(s Size) *History {
	s.Now = s.Now.Truncate(time.Millisecond)
	g := generator{&History{Size: s}, rand.New(rand.NewPCG(s.Seed, 1)), 0}
	for i := range s.Nodes {
		g.nodes = append(g.nodes, views.Node{ID: fmt.Sprintf("node-%d", i+1), Addr: fmt.Sprintf("10.0.0.%d:5801", i+1), HTTPAddr: fmt.Sprintf("10.0.0.%d:8080", i+1), Role: "master_and_worker",
			State: "online", Master: i == 0, Version: "1.2.3", OS: "linux", Arch: "amd64", Cores: 8, Memory: 32 << 30, Slots: int64(8 + 4*i), SeenMS: s.Now.UnixMilli()})
	}
	jobs := jobsOf(s, g.Rand)
	var batch []*job
	for _, j := range jobs {
		if j.streaming {
			g.stream(j)
		} else {
			batch = append(batch, j)
		}
	}
	begin := s.Now.Add(-time.Duration(s.Days) * day)
	count := s.Runs - len(g.runs)
	for i := range count {
		at := begin.Add(time.Duration(float64(i) / float64(count) * float64(s.Now.Sub(begin))))
		g.batch(batch[min(g.IntN(len(batch)), g.IntN(len(batch)))], at.Add(time.Duration(g.IntN(60_000))*time.Millisecond))
	}
	for _, j := range batch[:3] { // two run, one waits for slots
		r := g.newRun(j, g.next(), 1, s.Now.Add(-time.Duration(1+g.IntN(600_000))*time.Millisecond))
		r.Status = "PENDING"
		if len(j.tables) != 3 {
			r.Status, r.StartMS = "RUNNING", r.SubmitMS+1
			g.did("job_started", r, r.StartMS, nil)
		}
	}
	slices.SortStableFunc(g.runs, func(a, b *run) int { return cmp.Compare(a.SubmitMS, b.SubmitMS) })
	slices.SortStableFunc(g.events, func(a, b happened) int { return cmp.Compare(a.AtMS, b.AtMS) })
	for i := range g.events {
		e := &g.events[i]
		e.N = int64(i + 1)
		if e.failure != nil {
			e.failure.N = e.N
		}
	}
	g.measureNodes()
	return g.History
}

func (g *generator) next() string {
	g.ids++
	return fmt.Sprint(981_000_000_000_000_000 + g.ids*1_000_003)
}

// users submit and stop jobs.
var users = []views.Event{{Actor: "ana", Client: "console", ClientIP: "10.1.0.7"}, {Actor: "airflow", Client: "rest", ClientIP: "10.1.0.20"}, {Client: "cli", ClientIP: "127.0.0.1"}}

// newRun adds a run with its first event.
func (g *generator) newRun(j *job, id string, start int64, at time.Time) *run {
	r := &run{job: j, node: g.IntN(len(g.nodes)), Run: views.Run{StartKey: views.StartKey{JobID: id, StartNo: start}, JobKey: j.key, Name: j.name, Mode: "BATCH",
		SubmitMS: at.UnixMilli(), Master: g.nodes[0].ID, Config: j.config, Graph: j.graph}}
	if j.streaming {
		r.Mode = "STREAMING"
	}
	what := views.EventSubmitted
	if start > 1 {
		r.RestoredFrom = "seikan/" + id + "/1/000000000009-1.savepoint"
		what = views.EventRestored
	}
	g.did(what, r, r.SubmitMS, &users[g.IntN(len(users))])
	g.runs = append(g.runs, r)
	return r
}

func (g *generator) did(what string, r *run, at int64, by *views.Event) {
	e := happened{Event: views.Event{AtMS: at, Severity: "info", Type: what, StartKey: r.StartKey, Attrs: "{}"}}
	if by != nil {
		e.Actor = by.Actor
		e.Client = by.Client
		e.ClientIP = by.ClientIP
	}
	g.events = append(g.events, e)
}

// batch adds a run of a batch job, and perhaps one that a savepoint continues.
func (g *generator) batch(j *job, at time.Time) {
	wait := time.Duration(5+g.IntN(1500)) * time.Millisecond
	if g.IntN(50) == 0 {
		wait *= 200 // no slot is free
	}
	took := time.Duration(float64(j.took) * (0.8 + 0.4*g.Float64()))
	if g.IntN(8) == 0 {
		took = took * time.Duration(20+g.IntN(60)) / 10
	}
	end := at.Add(wait + took)
	for end.After(g.Now.Add(-time.Minute)) || g.leaves(at) || g.leaves(at.Add(wait)) || g.leaves(end) {
		at, end = at.Add(-31*time.Minute), end.Add(-31*time.Minute)
	}
	r := g.newRun(j, g.next(), 1, at)
	r.StartMS = at.Add(wait).UnixMilli()
	g.schedule(r)
	g.did("job_started", r, r.StartMS, nil)
	if j.restarts && g.IntN(3) == 0 {
		r.Restarts = int64(1 + g.IntN(4))
		for i := range r.Restarts {
			g.fail(r, r.StartMS+(i+1)*took.Milliseconds()/9, "task_interrupted", 4)
		}
	}
	r.FinishMS = end.UnixMilli()
	switch f := g.Float64(); {
	case f < j.failing:
		r.Status = "FAILED"
		g.fail(r, r.FinishMS, "task_failed", j.err)
		g.did("job_failed", r, r.FinishMS, nil)
	case f < j.failing+0.01:
		r.Status, r.StopReason = "CANCELED", "CANCEL"
		g.did("job_canceled", r, r.FinishMS-5, &users[g.IntN(len(users))])
	case f < j.failing+0.015:
		r.Status, r.StopReason = "SAVEPOINT_DONE", "SAVEPOINT"
		g.did("job_savepoint", r, r.FinishMS-5, &users[g.IntN(len(users))])
	default:
		r.Status = "FINISHED"
		g.did("job_finished", r, r.FinishMS, nil)
		g.checkpoints = append(g.checkpoints, views.Checkpoint{JobID: r.JobID, Pipeline: 1, ID: 1, Kind: "COMPLETED_POINT", Status: "COMPLETED", Attempt: 1,
			TriggerMS: r.FinishMS - 20, CompleteMS: r.FinishMS - 2, Bytes: int64(500 + g.IntN(5000)), Manifest: "seikan/" + r.JobID + "/1/000000000001-1.manifest"})
	}
	g.count(r, float64(took)/float64(j.took))
}

// stream adds the runs of a streaming job: one that somebody has stopped, and one that continues it until now.
func (g *generator) stream(j *job) {
	id := g.next()
	begin := g.Now.Add(-time.Duration(g.Days) * day).Add(3 * time.Hour)
	change := begin.Add(time.Duration(g.Days) * day / 3).Truncate(time.Second)
	for g.leaves(change) {
		change = change.Add(-31 * time.Minute)
	}
	old := g.newRun(j, id, 1, begin)
	old.StartMS = old.SubmitMS + 700
	old.FinishMS = change.UnixMilli()
	old.Status = "SAVEPOINT_DONE"
	old.StopReason = "SAVEPOINT"
	g.did("job_savepoint", old, old.FinishMS-5, &users[0])
	g.count(old, 20)
	r := g.newRun(j, id, 2, change.Add(9*time.Second))
	r.StartMS = r.SubmitMS + 800
	r.Status = "RUNNING"
	r.Restarts = int64(g.IntN(3))
	g.count(r, 50)
	step := time.Duration(g.Days) * day / 200
	if g.Runs > 10_000 {
		step = 10 * time.Minute
	}
	size := int64(2000 + g.IntN(9000))
	number := int64(0)
	for at := begin.Add(step); at.Before(g.Now.Add(-time.Minute)); at = at.Add(step) {
		number++
		if g.leaves(at) || (at.After(change.Add(-time.Minute)) && at.Before(change.Add(time.Minute))) {
			continue
		}
		if j.growing {
			size += 50
		}
		c := views.Checkpoint{JobID: id, Pipeline: 1, ID: number, Kind: "CHECKPOINT", Status: "COMPLETED", Attempt: 1, TriggerMS: at.UnixMilli(), CompleteMS: at.UnixMilli() + int64(20+g.IntN(900)),
			Bytes: size + int64(g.IntN(20)), Manifest: fmt.Sprintf("seikan/%s/1/%012d-1.manifest", id, number)}
		if g.IntN(60) == 0 {
			c.Status = "FAILED"
			c.Bytes = 0
			c.Manifest = ""
			c.Error = "not complete after 10m0s"
			c.CompleteMS = 0
		}
		g.checkpoints = append(g.checkpoints, c)
	}
}

// fail adds an error of a run.
func (g *generator) fail(r *run, at int64, what string, kind int) {
	one, f := int64(1), failures[kind]
	e := happened{Event: views.Event{AtMS: at, Severity: "warning", Type: what, StartKey: r.StartKey, Node: g.nodes[r.node].ID, Message: f[2], Attrs: "{}"},
		failure: &views.Exception{AtMS: at, StartKey: r.StartKey, Pipeline: &one, Vertex: &one, Node: g.nodes[r.node].ID, Code: f[0], Class: f[1], Message: f[2], RootCause: f[2], Fingerprint: fmt.Sprintf("%016x", kind), Root: true, Cause: causes[kind]}}
	g.events = append(g.events, e)
	if r.Status == "FAILED" {
		r.Error, r.code = f[2]+"\n  while reading shop", f[0]
	}
}

// count sets the rows of a run.
func (g *generator) count(r *run, part float64) {
	for i, table := range r.job.tables {
		rows := int64(float64(r.job.rows) * part * (0.9 + 0.2*g.Float64()) / float64(i+1))
		written, rejected := rows, int64(0)
		if r.job.losing && r.Status == "FINISHED" && g.IntN(2) == 0 {
			rejected = int64(g.IntN(200))
			written = max(0, rows-rejected-int64(g.IntN(5000)))
		}
		r.Tables = append(r.Tables, views.TableCounters{Side: views.Source, Table: table, Counters: views.Counters{Rows: rows, Bytes: rows * 87}},
			views.TableCounters{Side: views.Sink, Table: table, Counters: views.Counters{Rows: written, Bytes: written * 91, Rejected: rejected}})
	}
}

// measureNodes adds what the nodes used.
func (g *generator) measureNodes() {
	for at := g.Now.Add(-time.Duration(min(g.Days, 30)) * day).Truncate(time.Minute); at.Before(g.Now.Add(-time.Minute)); at = at.Add(g.Step) {
		if g.leaves(at) || (g.Step > time.Minute && g.Now.Sub(at) > 2*day) {
			continue
		}
		for i, n := range g.nodes {
			rows := int64(g.IntN(50_000)) * int64(i+1)
			g.measures = append(g.measures, views.Measures{Node: n.ID, AtMS: at.UnixMilli(), Minute: true, Usage: views.Usage{CPU: int64(100 + g.IntN(300)*(i+1)), MemUsed: 9 << 30, Heap: 200 << 20, Goroutines: 300,
				OpenFiles: 60, DiskFree: 70 << 30, SlotsUsed: int64(g.IntN(8)), RowsIn: rows, RowsOut: rows * 9 / 10}})
		}
	}
}
