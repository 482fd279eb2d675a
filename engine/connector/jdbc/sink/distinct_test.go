package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Two rows with the same masked value are both in the source, so neither may displace the other.
func TestOnlyValuesThatStayDistinctDisplaceRows(t *testing.T) {
	table := func(column string) *record.Schema { return &record.Schema{Columns: []record.Column{{Name: column}}} }
	for _, c := range []struct {
		becomes               plugin.DerivedColumn
		keepsRows, native, ok bool
	}{
		{becomes: plugin.DerivedColumn{Name: "phone"}, keepsRows: true, ok: true},
		{becomes: plugin.DerivedColumn{Name: "phone", Values: plugin.Hashed}, keepsRows: true, ok: true},
		{becomes: plugin.DerivedColumn{Name: "phone", Values: plugin.Replaced}, keepsRows: true},
		{becomes: plugin.DerivedColumn{Name: "tel"}, native: true, ok: true},
		{becomes: plugin.DerivedColumn{Name: "tel"}},
	} {
		job := plugin.Job{Origin: &source.Source{}, NativeTypes: c.native}
		job.Derivation = &plugin.Derivation{Source: table("phone"), Columns: map[string]plugin.DerivedColumn{"phone": c.becomes}}
		if c.keepsRows {
			job.Source = job.Origin
		}
		if got := staysDistinct(job, table(c.becomes.Name)); got != c.ok {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
