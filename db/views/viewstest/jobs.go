package viewstest

import (
	"fmt"
	"math/rand/v2"
	"time"

	"seikan/db/views"
)

// job is how the runs of a job behave.
type job struct {
	key, name string
	streaming bool
	took      time.Duration
	rows      int64
	tables    []string
	failing   float64 // part of the runs that fail
	err       int     // in failures
	losing    bool    // a filter or errors drop rows
	restarts  bool
	growing   bool // its checkpoints grow
	graph     *views.Graph
	config    *views.Config
}

// names are those of the first jobs. The others get numbers.
var names = []string{"orders to warehouse", "customers nightly", "订单同步", "clickstream", "invoices to lake", "stock levels", "payments", "sensor readings"}

// failures are errors of jobs, as code, class and text.
var failures = [][3]string{
	{"SQLSTATE 08001", "database", "source Jdbc: connect to db1:3306: connection refused"},
	{"SQLSTATE 23505", "database", "sink Jdbc: duplicate key value violates unique constraint \"orders_pkey\""},
	{"CFG-020", "configuration", "error[CFG-020]: option \"url\" of source Jdbc is missing"},
	{"", "", "sink LocalFile: no space left on device"},
	{"", "node", "node 10.0.0.2:5801 does not respond"},
}

// causes belong to the failures. The fourth is that of an older release.
var causes = []views.Cause{
	{Code: "unreachable", Side: views.Source, Connection: "shop"},
	{Code: "row_rejected", Side: views.Sink, Connection: "warehouse", Table: "public.orders"},
	{Code: "invalid_job", Side: views.Source},
	{},
	{Code: "other"},
}

func jobsOf(s Size, r *rand.Rand) []*job {
	out := make([]*job, s.Jobs)
	for i := range out {
		j := &job{name: names[i%len(names)], took: time.Duration(20+r.IntN(600)) * time.Second, rows: int64(1000 + r.IntN(1_000_000)),
			err: i % len(failures), losing: i%5 == 2, restarts: i%6 == 3, growing: i%36 != 28, streaming: i%12 == 4}
		if i >= len(names) {
			j.name = fmt.Sprintf("%s %d", j.name, i/len(names)+1)
		}
		j.failing = 0.02
		if i%7 == 1 {
			j.failing = 0.3
		}
		j.key = j.name
		if i%9 == 7 { // known by its file
			j.key = fmt.Sprintf("/srv/jobs/%s.conf", j.name)
		}
		for t := range 1 + i%3 {
			j.tables = append(j.tables, fmt.Sprintf("shop.table_%d", (i+t*7)%(s.Jobs/2+1)))
		}
		j.graph = &views.Graph{Tasks: 3, Vertices: []views.Vertex{
			{ID: 1, Pipeline: 1, Kind: views.Source, Plugin: "Jdbc", Name: "Source[0]-Jdbc", Parallelism: 2, Tables: j.tables},
			{ID: 2, Pipeline: 1, Kind: "transform", Plugin: "Sql", Name: "Transform[0]-Sql", Parallelism: 2, Tables: j.tables},
			{ID: 3, Pipeline: 1, Kind: views.Sink, Plugin: []string{"LocalFile", "Jdbc", "Console"}[i%3], Name: "Sink[0]", Parallelism: 2, Tables: j.tables}},
			Edges: []views.Edge{{From: 1, To: 2, Pipeline: 1}, {From: 2, To: 3, Pipeline: 1}}}
		j.config = &views.Config{Format: "hocon", Masked: fmt.Sprintf("env {\n  job.name = %q\n}\nsource {\n  Jdbc { url = \"jdbc:mysql://db1/shop\", password = \"******\" }\n}\nsink {\n  %s {}\n}\n", j.name, j.graph.Vertices[2].Plugin)}
		out[i] = j
	}
	return out
}
