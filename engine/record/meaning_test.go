package record

import (
	"reflect"
	"testing"
	"time"
)

func TestCommonKeepsEachFactOnlyIfBothHaveIt(t *testing.T) {
	full := Meaning{Content: JSON, Objects: true, Zone: time.UTC, LocalZone: time.UTC, Unit: time.Second, Numeral: &Numeral{Precision: 50}}
	for field, value := range reflect.ValueOf(full).Fields() {
		if value.IsZero() {
			t.Errorf("Common and this test must handle %s", field.Name)
		}
	}
	if got := full.Common(full); got != full {
		t.Errorf("with itself: %+v", got)
	}
	if got := full.Common(Meaning{}); got != (Meaning{}) {
		t.Errorf("with no meaning: %+v", got)
	}
}
