package seatunneldiff

import (
	"testing"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

func TestAHandoverInUTCNamesWhatDependsOnTheZone(t *testing.T) {
	table := &record.Schema{Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}, {Name: "seen", Type: record.Of(record.Timestamp)}}}
	for _, c := range []struct {
		kind, name string
		block      *conf.Node
		want       string
	}{
		{sink, "jdbc", conf.ObjectOf("url", "jdbc:postgresql://db/shop"), "seen"},
		{sink, "jdbc", conf.ObjectOf("url", "jdbc:mysql://db/shop?serverTimezone=UTC"), "seen"},
		{sink, "localfile", conf.ObjectOf("file_format_type", "parquet"), "seen"},
		{sink, "mongodb", conf.ObjectOf(), "seen"},
		{transform, "sql", conf.ObjectOf("query", "select now() as at from t"), "the times that Sql computes"},
		{transform, "sql", conf.ObjectOf("query", "select seen from t"), ""},
		{sink, "kafka", conf.ObjectOf(), ""},
	} {
		s := step{machine: machine{zone: time.UTC, compatible: true}, kind: c.kind, name: c.name, block: c.block, table: table, origin: "kafka"}
		if got := places(dependOnZone([]step{s}, time.UTC), 20); got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.name, conf.JSON(c.block), got, c.want)
		}
	}
}

func TestEachEntryHasItsOwnID(t *testing.T) {
	seen := map[string]bool{}
	for _, e := range List {
		if seen[e.ID] || (!e.Minor && e.Remedy == "") {
			t.Errorf("%s is listed twice, or lacks a remedy", e.ID)
		}
		seen[e.ID] = true
	}
}
