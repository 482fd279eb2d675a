package cdc

import (
	"encoding/json"
	"errors"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

func TestAFailedTableOfRelease030KeepsItsRemedy(t *testing.T) {
	const failure = "its key has changed; delete the rows of the table from the target, " +
		"and submit the job again or add --restart to seikan copy"
	var table tableState
	var pending incident
	err := errors.Join(
		json.Unmarshal([]byte(`{"failure":"`+failure+`"}`), &table),
		json.Unmarshal([]byte(`{"table":"shop.items","what":"`+failure+`","failed":true}`), &pending))
	if err != nil || !pending.Failed {
		t.Fatalf("%+v, %v", pending, err)
	}
	for _, m := range []*advice.Message{plugin.StoredFailure(table.Failure, table.Parts), plugin.StoredFailure(pending.What, pending.Parts)} {
		if m.Error() != failure || !m.Advises(advice.StartOver) {
			t.Errorf("%q has lost its text or its remedy", m)
		}
	}
}
