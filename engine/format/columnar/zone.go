package columnar

import (
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// ShowInstantsIn makes the instants of WallClocked files the local times of a zone instead of UTC.
func (r *Reading) ShowInstantsIn(zone *time.Location) { r.zone = zone }

// StoredInstants returns the columns in which Schema has found timestamps that are normalized to UTC.
func (r *Reading) StoredInstants() []string { return r.normalized }

// noteInstants adds the columns of a file to StoredInstants.
func (r *Reading) noteInstants(f File) {
	clocked, ok := f.(WallClocked)
	if !ok {
		return
	}
	for i, field := range f.Fields() {
		if clocked.IsNormalized(i) && !slices.Contains(r.normalized, field.Name) {
			r.normalized = append(r.normalized, field.Name)
		}
	}
}

// showInstants makes the converters of a file's columns apply the zone.
func (r *Reading) showInstants(f File, columns []Column) {
	clocked, ok := f.(WallClocked)
	if !ok || r.zone == nil {
		return
	}
	for i, c := range columns {
		keepsInstant := c.Type.Contains(record.TimestampTZ) || c.Type.Kind.Numeric()
		if c.Index < 0 || keepsInstant || !clocked.IsNormalized(c.Index) {
			continue
		}
		columns[i].Convert = func(values arrow.Array, reject fit.Reject) (arrow.Array, error) {
			local := fit.Rezone(values, time.UTC, r.zone)
			defer local.Release()
			return c.Convert(local, reject)
		}
	}
}

// hasBounds reports whether the statistics of a block describe the values that the job sees.
func (r *Reading) hasBounds(kind record.Kind) bool {
	return r.Summarizes(kind) && (r.zone == nil || kind != record.Timestamp)
}
