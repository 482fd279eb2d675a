package kafka

import (
	"strings"
	"testing"

	"seikan/engine/record"
)

// orders has a column for each part of a message.
var orders = (&record.Schema{Path: record.TablePath{Table: "orders"}, Columns: []record.Column{
	{Name: "id", Type: record.Of(record.BigInt)},
	{Name: "region", Type: record.Of(record.String)},
	{Name: "headers", Type: record.MapOf(record.Of(record.String), record.Of(record.String))},
	{Name: "at", Type: record.Of(record.Timestamp)},
	{Name: "partition", Type: record.Of(record.Int)},
}}).Freeze()

func TestWrongSinkOptionsAreNamed(t *testing.T) {
	t.Parallel()
	g := &target{t: t, broker: "127.0.0.1:1", topic: "t"}
	for options, problem := range map[string]string{
		`topic = "${regoin}"`:                                           "has no column \"regoin\"",
		`topic = "a-${region}"`:                                         "can only be the whole topic",
		`topic = "a b"`:                                                 "invalid topic name",
		`partition_key_fields = [x]`:                                    "has no column \"x\"",
		`message_columns { key = x }`:                                   "has no column \"x\"",
		`message_columns { headers = id }`:                              "cannot be the headers",
		`message_columns { partition = at }`:                            "cannot be the partition",
		`tombstones = true`:                                             "a tombstone deletes a key",
		`assign_partitions = [""]`:                                      "every message contains an empty string",
		"partition_key_fields = [id]\nmessage_columns { key = region }": "excludes partition_key_fields",
	} {
		if _, err := g.tryTo(orders, options); err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("%s: %v", options, err)
		}
	}
}
