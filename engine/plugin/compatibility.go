package plugin

import (
	"context"

	"seikan/engine/foundation/release"
)

// CompatibilityKey is the setting, of env or of an installation, that chooses between two defensible forms of a value.
const CompatibilityKey = "compatibility"

// The values of CompatibilityKey.
const (
	OwnForms       = "seikan"
	SeaTunnelForms = "seatunnel"
)

// Compatibility is a choice of forms. The zero value has chosen nothing.
type Compatibility struct {
	Forms string // OwnForms, SeaTunnelForms or ""
	Zone  string // the name of the machine's time zone; "" if it has none
	// Fixed indicates that a run has begun with this choice, which then overrides env.
	Fixed bool
}

// StoredCompatibility returns the choice of a run that has stored the name of its Job.SeaTunnelZone, or "" for none.
func StoredCompatibility(zone string) Compatibility {
	if zone == "" {
		return Compatibility{Forms: OwnForms, Fixed: true}
	}
	return Compatibility{Forms: SeaTunnelForms, Zone: zone, Fixed: true}
}

// KeepsOldForms reports whether even empty targets get the layouts and the spellings of release 0.4.0.
func (j Job) KeepsOldForms() bool { return j.OldForms || !j.Has(release.SeaTunnelForms) }

// UTCSource is a Source that shows stored instants as the local times of UTC, unless the job has a SeaTunnelZone.
type UTCSource interface {
	// StoredInstants returns the names of such columns in a table.
	StoredInstants(table string) []string
}

// RecordSource is a Source whose rows may be whole records of Debezium, which release 0.4.0 spelled differently.
type RecordSource interface {
	// FollowTarget makes the job keep the spelling that a target has. A sink calls it while it prepares the target. sample returns
	// a text with some of the stored records of a topic, or nothing if there are none.
	FollowTarget(ctx context.Context, task Task, sample func(topic string) ([]byte, error)) error
}
