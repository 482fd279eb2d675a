package dialect

import (
	"strings"

	"seikan/engine/record"
)

// RestoresInstants reports whether a dialect without typed columns writes the local times of an input as instants. It does
// if the column has the type that the sink creates for instants. A column of another type may have local times in its rows.
func RestoresInstants(d Dialect, in, stored record.Column) bool {
	if in.Type.Kind != record.Timestamp || in.TextZone() == nil || stored.Type.Kind != record.TimestampTZ {
		return false
	}
	created, err := d.Declare(record.Column{Type: record.Of(record.TimestampTZ)}, true)
	return err == nil && strings.HasPrefix(strings.ToUpper(stored.Source), created) // with any digits
}
