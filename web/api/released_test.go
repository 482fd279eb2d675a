package api

import (
	"encoding/json"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/verify"
)

// TestDetailsOfRelease030AreKept covers the details without parts that the samples in appliance/testbed/releases lack.
func TestDetailsOfRelease030AreKept(t *testing.T) {
	for stored, value := range map[string]any{
		`{"checkpoint":4,"revision":"a1","reason":"its filter has changed","copy":true}`: new(state.RequestChange),
		`{"took_ms":12,"repaired":false,"error":"Sink[0]-Jdbc-orders: locked"}`:          new(verify.Record),
		`{"status":"stopped","problem":"the job file has changed to version 2"}`:         new(state.Backfill),
		`{"offset":3600,"awaited":true}`:                                                 new(state.Origin),
	} {
		if err := json.Unmarshal([]byte(stored), value); err != nil {
			t.Fatal(err)
		}
		if shown, err := json.Marshal(consoleWording("zh").answer(value, "")); err != nil || string(shown) != stored {
			t.Errorf("%s is shown as %s, %v", stored, shown, err)
		}
	}
}
