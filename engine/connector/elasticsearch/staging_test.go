package elasticsearch

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestOnlyAPlainAliasOfOneIndexIsSwitched(t *testing.T) {
	for indexes, want := range map[string]string{
		`[{"aliases":{"a":{"is_write_index":true},"b":{"filter":{}}}}]`: "",
		`[{"aliases":{"a":{"filter":{}}}}]`:                             "filter",
		`[{"aliases":{"a":{"index_routing":"1"}}}]`:                     "routing",
		`[{},{}]`:               "several",
		`[{"data_stream":"a"}]`: "data stream",
		`[{"settings":{"index.lifecycle.name":"logs"}}]`:            "lifecycle",
		`[{"settings":{"index.xpack.ccr.following_index":"true"}}]`: "replication",
		`[{"settings":{"index.hidden":"true"}}]`:                    "hidden",
	} {
		var all []definition
		if err := json.Unmarshal([]byte(indexes), &all); err != nil {
			t.Fatal(err)
		}
		if got := obstacleOf("a", all); got.Exists() != (want != "") || !strings.Contains(got.Reason, want) {
			t.Errorf("%s: got %q, want %q", indexes, got.Reason, want)
		}
	}
	if got := obstacleOf("a", []definition{{name: "a-000001"}}); !strings.Contains(got.Reason, "rollover") {
		t.Errorf("the first index of a rollover has the obstacle %q", got.Reason)
	}
	if got := obstacleOf("a", []definition{{name: "a_seikan_0123abcd", Settings: object{hiddenSetting: "true"}}}); got.Exists() {
		t.Errorf("an index that a killed switch has left hidden has the obstacle %q", got.Reason)
	}
}
