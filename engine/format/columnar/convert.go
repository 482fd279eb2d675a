package columnar

import (
	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// To returns the converter from a file's type to t. It fails if the type is too deep to read or no value could be converted.
func To(from arrow.DataType, t record.Type) (fit.Converter, error) {
	if mapDepth(from) > maxMaps {
		return nil, advice.Errorf("the file holds maps nested deeper than %d levels, which cannot be read; exclude the column %s",
			maxMaps, fit.WithReadColumns)
	}
	return fit.NewConverter(from, t)
}

// maxMaps limits the depth of maps in maps, because arrow-go needs twice the time and memory for each level.
const maxMaps = 12

// mapDepth returns how deep maps are nested in a type.
func mapDepth(dt arrow.DataType) int {
	n := 0
	if t, ok := dt.(arrow.NestedType); ok {
		for _, f := range t.Fields() {
			n = max(n, mapDepth(f.Type))
		}
	}
	if dt.ID() == arrow.MAP {
		n++
	}
	return n
}
