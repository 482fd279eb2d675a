package wording

import (
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/runtime/rejected"
)

func TestVerticesAreNamedByTheirConnection(t *testing.T) {
	shop := plan.System{Plugin: "MySQL-CDC", Connection: "shop"}
	warehouse := plan.Flow{From: shop, To: plan.System{Plugin: "Jdbc", Connection: "warehouse"}}
	archive := plan.Flow{From: shop, To: plan.System{Plugin: "Jdbc", Connection: "archive"}}
	one := []plan.Flow{warehouse}
	for _, c := range []struct {
		message *advice.Message
		flows   []plan.Flow
		want    string
	}{
		{advice.New("%s: table orders: locked", advice.Vertex("Sink[0]-Jdbc-MultiTableSink")), one, "the target warehouse: table orders: locked"},
		{advice.New("%s: locked", "Sink[0]-Jdbc-orders"), one, "the target warehouse: locked"},
		{advice.Text("no table Sink[0]-Jdbc-orders"), one, "no table Sink[0]-Jdbc-orders"},
		{advice.New("%s is unbounded", advice.Vertex("Source[0]-MySQL-CDC")), one, "the source shop is unbounded"},
		{advice.New("It waits for %s.", advice.Vertex("Sink[0]-Kafka-shop.订单")), nil, "It waits for the Kafka target."},
		{advice.New("%s: no column a", advice.Vertex("Transform[1]-Sql")), one, "transform 2 (Sql): no column a"},
		{advice.New("%s: full", advice.Vertex("Dirty-LocalFile-MultiTableSink")), nil, "the target for rejected rows: full"},
		{advice.New("%s: locked", advice.Vertex("Sink[0]-Jdbc-MultiTableSink")), []plan.Flow{warehouse, archive}, "target 1 (Jdbc): locked"},
	} {
		if got := (Reader{Names: &Names{Flows: c.flows}}).Render(c.message); got != c.want {
			t.Errorf("%s: got %q, want %q", c.message, got, c.want)
		}
	}
	if got := Connected("pipeline-1 [Sink[0]-Jdbc-MultiTableSink]", one).Error(); got != "the target warehouse" {
		t.Errorf("the vertex of a graph is %q", got)
	}
}

func TestAdviceNeedsNoCommandLine(t *testing.T) {
	console := Reader{Front: advice.Console}
	for message, want := range map[string]string{
		"start it with --replSet":     "start it with --replSet",
		`"a; use --replace" is wrong`: `"a; use --replace" is wrong`,
		schemadrift.Remedy:            "review the change, and approve it",
		plugin.StartAnew:              "delete the rows of the table from the target, and start the job over",
	} {
		if got := console.Render(advice.Text(message)); got != want {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
	if full := console.Render(rejected.ErrFull); strings.Contains(full, "seikan ") {
		t.Errorf("%q keeps its command", full)
	}
}

func TestABriefMessageNamesNoOption(t *testing.T) {
	spec := option.Spec{Kind: "source", Name: "Jdbc", Options: []option.Option{{Key: "table_path", Type: option.String}}}
	values, problems := spec.Parse(conf.ObjectOf("table_path", "a"))
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	p := values.Problem("table_path", "a table", "table %s not found", advice.Table("a"))
	p.Pos = conf.Pos{File: "job.conf", Line: 8, Col: 18}
	if got := Brief(advice.New("%s%w", advice.New("pipeline %d: ", 1), p)).Error(); got != "table a not found (a table)" {
		t.Error(got)
	}
}
