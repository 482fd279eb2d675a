package wording

import (
	"testing"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/drift"
	"seikan/engine/runtime/rejected"
)

func TestVerticesAreNamedByTheirConnection(t *testing.T) {
	shop := plan.System{Plugin: "MySQL-CDC", Connection: "shop"}
	warehouse := plan.Flow{From: shop, To: plan.System{Plugin: "Jdbc", Connection: "warehouse"}}
	archive := plan.Flow{From: shop, To: plan.System{Plugin: "Jdbc", Connection: "archive"}}
	one := []plan.Flow{warehouse}
	for _, c := range []struct {
		message string
		flows   []plan.Flow
		want    string
	}{
		{"Sink[0]-Jdbc-MultiTableSink: table orders: locked", one, "the target warehouse: table orders: locked"},
		{"Source[0]-MySQL-CDC is unbounded", one, "the source shop is unbounded"},
		{"It waits for Sink[0]-Kafka-shop.订单.", nil, "It waits for the Kafka target."},
		{"Transform[1]-Sql: no column a", one, "transform 2 (Sql): no column a"},
		{"Dirty-LocalFile-MultiTableSink: full", nil, "the target for rejected rows: full"},
		{"Sink[0]-Jdbc-MultiTableSink: locked", []plan.Flow{warehouse, archive}, "target 1 (Jdbc): locked"},
	} {
		if got := Plain(c.message, c.flows); got != c.want {
			t.Errorf("%s: got %q, want %q", c.message, got, c.want)
		}
	}
	if got := Connected("pipeline-1 [Sink[0]-Jdbc-MultiTableSink]", one); got != "the target warehouse" {
		t.Errorf("the vertex of a graph is %q", got)
	}
}

func TestAdviceNeedsNoCommandLine(t *testing.T) {
	for message, want := range map[string]string{
		"To convert it anyway, use --type zip=bigint.":                      "To convert it anyway, change the type of column zip to bigint.",
		"use --type 'net price=decimal(10, 2)'":                             "change the type of column net price to decimal(10, 2)",
		"to keep it as text, use copy --type COLUMN=string":                 "to keep it as text, change the column's type to string",
		"cast the column to string, or use copy --type COLUMN=string":       "cast the column to string",
		"would duplicate them; use --replace or data_save_mode = DROP_DATA": "would duplicate them; set data_save_mode = DROP_DATA",
		"start it with --replSet":                                           "start it with --replSet",
		drift.Remedy:                                                        "review the change, and approve it",
		plugin.StartAnew:                                                    "delete the rows of the table from the target, and start the job over",

		"empty the target, and start over with seikan job forget":                    "empty the target, and " + resetCursors,
		`empty the targets and run: seikan job forget "a \"b\""`:                     "empty the targets and " + resetCursors + ".",
		"run seikan jobs forget NAME (seikan job forget NAME on a cluster), so that": resetCursors + ", so that",
		"check it with seikan verify and restore the job":                            "check it with Compare rows and restore the job",
		"if seikan verify finds that":                                                "if Compare rows finds that",
	} {
		if got := Plain(message, nil); got != want {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
	if full := rejected.ErrFull.Error(); Plain(full, nil) == full {
		t.Errorf("%q keeps its command", full)
	}
}
