package warehouse

import (
	"testing"
	"time"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

func TestAPartitionKeepsTheInstantsOfEarlierReleases(t *testing.T) {
	for zone, want := range map[*time.Location]bool{record.PlainUTC: true, time.UTC: false} {
		in := record.Column{Name: "at", Meaning: record.Meaning{Zone: zone}}
		if got := new(Sink).isOldKey(&Table{Placing: []string{"at"}}, in, fit.Column{Name: "at"}); got != want {
			t.Errorf("stays shifted: got %v, want %v", got, want)
		}
	}
}
