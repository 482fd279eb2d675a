package columnar

import (
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

func TestMapsInMapsAreLimited(t *testing.T) {
	t.Parallel()
	dt := arrow.DataType(arrow.BinaryTypes.String)
	for range maxMaps + 1 {
		dt = arrow.MapOf(arrow.BinaryTypes.String, dt)
	}
	if _, err := To(dt, record.Of(record.String)); err == nil || !strings.Contains(err.Error(), "nested deeper than 12 levels") {
		t.Errorf("error %v", err)
	}
}
