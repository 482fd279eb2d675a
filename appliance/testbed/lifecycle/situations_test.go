//go:build lifecycle

package lifecycle

import "testing"

// situation is a class of scenarios. The release check plays its examples.
type situation struct {
	name     string
	examples []string
}

var situations = []situation{
	{"tables", []string{
		"keyed incremental saved table-append tables: kill@source+change",
		"cdc continuous copy table-upsert tables: kill+change"}},
	{"nodes", []string{
		"keyed incremental saved table-append nodes: kill@source again drain@source"}},
	{"schedule", []string{
		"keyed incremental saved table-append schedule: time-limit@source"}},
	{"connection", []string{
		"objects incremental saved table-append connection: again"}},
	{"backfill", []string{
		"keyed periods saved table-append: again kill@source"}},

	{"cancel", []string{
		"keyed incremental saved table-append: cancel@source",
		"keyed incremental file table-append: again cancel@source+change"}},
	{"cancel-files", []string{
		"objects incremental saved table-append: cancel@target"}},
	{"cancel-clickhouse", []string{
		"keyed incremental saved clickhouse-append: cancel@source"}},
	{"cancel-rest", []string{
		"keyed incremental rest table-append: cancel@source"}},
	{"cancel-http", []string{
		"http incremental saved table-append: cancel@source"}},
	{"backfill-resume", []string{
		"keyed periods saved table-append: bad-row",
		"keyless periods saved table-append: savepoint@source"}},
	{"backfill-cancel", []string{
		"query periods saved clickhouse-append: cancel@source",
		"keyed periods saved table-append: cancel@source"}},
	{"backfill-again", []string{
		"keyed periods saved table-append: backfill-again"}},

	{"new-target", []string{
		"keyed incremental file table-upsert connection: new-target",
		"keyed incremental saved table-append connection: new-target"}},
	{"reinstalled-target", []string{
		"keyed incremental copy table-upsert foreign: reinstall-target",
		"keyed incremental file table-append: reinstall-target"}},
	{"restored-target", []string{
		"keyed incremental file table-upsert: restore-target",
		"keyed incremental saved table-append: restore-target"}},
	{"moved-target", []string{
		"keyed incremental file table-append: move-target"}},

	{"source-address", []string{
		"keyed incremental file table-append: source-alias",
		"keyed incremental saved table-upsert connection: source-port",
		"keyed incremental copy files: savepoint+change source-port+change",
		"cdc continuous saved table-append tables: source-port+change target-alias+change"}},
	{"bucket-address", []string{
		"objects incremental file table-append connection: source-alias",
		"objects incremental file table-append foreign: savepoint@source+change source-port+change",
		"objects incremental copy table-upsert foreign checkpoints: source-port+change move-target+change"}},
	{"target-address", []string{
		"keyless incremental copy table-append: target-alias"}},
	{"unproven-address", []string{
		"http incremental file table-append: source-port",
		"http incremental file table-append: source-alias move-target",
		"http incremental saved table-append: source-alias+change"}},
	{"unfinished-address", []string{
		"http incremental file table-append checkpoints: again kill@source source-alias",
		"keyed incremental saved table-append: time-limit@source source-alias"}},
	{"rename", []string{
		"keyed incremental file table-append: rename",
		"keyed incremental saved table-upsert: rename"}},
	{"second-state", []string{
		"keyed incremental file table-append: second-state",
		"keyed incremental file table-append: new-target second-state"}},
	{"lost-state", []string{
		"mongodb full rest clickhouse-append: lose-state@source",
		"keyed incremental saved table-append: again lose-disk"}},
	{"lost-checkpoints", []string{
		"keyed full saved table-append replace checkpoints: restore-disk@source"}},

	{"mirror-address", []string{
		"cdc continuous copy table-upsert: source-alias+change",
		"cdc continuous saved table-upsert: target-port+change"}},
	{"mirror-target", []string{
		"cdc continuous copy table-upsert: restore-target",
		"cdc continuous copy table-upsert: reinstall-target"}},
	{"mirror-state", []string{
		"cdc continuous copy table-upsert: second-state+change"}},

	{"future-row", []string{
		"keyed incremental file table-upsert time: future-row+change",
		"keyed incremental saved table-append time: again future-row+change",
		"keyless incremental copy files time: future-row+change",
		"keyed incremental file table-append time: early-row"}},
	{"local-time", []string{
		"keyed incremental file table-append east: again+change future-row+change",
		"keyed incremental file table-append west: again+change future-row+change",
		"keyed incremental file table-upsert east: future-row+change late-commit",
		"keyed incremental file table-upsert west: future-row+change late-commit"}},
	{"late-id", []string{
		"keyed incremental file table-upsert id: late-commit",
		"keyed incremental saved table-append id: again late-commit",
		"keyless incremental file files serial: again late-commit late-commit+change"}},
	{"ties", []string{
		"keyed incremental file table-append date: again+change",
		"keyless incremental file table-append date: again+change",
		"keyed incremental saved files date: again kill@source+change"}},
	{"restarted-ids", []string{
		"keyed incremental file table-upsert serial: restart-ids",
		"keyed incremental saved table-append serial: restart-ids"}},
	{"added-column", []string{
		"keyed incremental file table-upsert: add-column",
		"keyed incremental saved table-append: add-column"}},

	{"same-file", []string{
		"files incremental copy table-append: same-file+change",
		"objects incremental saved table-append reread: same-file+change"}},
	{"grown-file", []string{
		"files incremental file table-append: grown-file grown-file+change",
		"objects incremental saved table-upsert: grown-file",
		"files incremental file files reread: grown-file"}},
	{"changed-file", []string{
		"files incremental file table-append: changed-file",
		"objects incremental saved table-append reread: changed-file",
		"files incremental file table-upsert reread: changed-file"}},

	{"failed-period", []string{
		"keyed periods saved table-append schedule: again bad-row",
		"keyed periods saved table-append schedule: cancel@source",
		"keyless periods saved table-upsert schedule: time-limit@source",
		"keyless periods saved table-append schedule: time-limit@source"}},
	{"missed-period", []string{
		"keyed periods saved table-append schedule: outage",
		"keyed periods saved files schedule nodes: bad-row outage"}},
}

func situationNames() (names []string) {
	for _, s := range situations {
		names = append(names, s.name)
	}
	return names
}

func TestTheExamplesAreScenarios(t *testing.T) {
	for _, s := range situations {
		for _, text := range s.examples {
			mustParse(t, text)
		}
	}
}
