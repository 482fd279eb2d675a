package state

import (
	"context"

	"seikan/db"
	"seikan/engine/foundation/notekey"
)

// A run has the zone of SeaTunnel's forms in its shape, which a restore clears. The note keeps it, because a run can have
// written rows without a checkpoint.
const zoneInShape = "coalesce(json_extract(shape, '$.seatunnel_zone'), '')"

var zoneNote = notekey.SeaTunnelZone().String()

// keepZone returns the statement that notes the zone of a job's first planned run.
func (j *Jobs) keepZone(jobID string) db.Statement {
	return db.S(`INSERT INTO save_mode(job_id, sink, table_name, done_ms) SELECT id, ?, `+zoneInShape+`, ? FROM job
		WHERE id = ? AND json_valid(shape) AND NOT EXISTS (SELECT 1 FROM save_mode WHERE job_id = ? AND sink = ?)`,
		zoneNote, j.now().UnixMilli(), jobID, jobID, zoneNote)
}

// SeaTunnelZone returns the zone in which a job writes SeaTunnel's forms, or "" if it does not. planned is false if no run of the job
// has been planned yet.
func (j *Jobs) SeaTunnelZone(ctx context.Context, jobID string) (zone string, planned bool, err error) {
	zones, err := list(ctx, j, (*row).text, `SELECT table_name FROM save_mode WHERE job_id = ? AND sink = ?
		UNION ALL SELECT `+zoneInShape+` FROM job WHERE id = ? AND json_valid(shape)`, jobID, zoneNote, jobID)
	if err != nil || len(zones) == 0 {
		return "", false, err
	}
	return zones[0], true, nil
}

// LastSeaTunnelZone is SeaTunnelZone for the newest planned run of the job with a name or a file; see Identity.
func (j *Jobs) LastSeaTunnelZone(ctx context.Context, name, file string) (zone string, planned bool, err error) {
	same, arg := sameJobCondition(name, file)
	zones, err := list(ctx, j, (*row).text, "SELECT "+zoneInShape+" FROM job WHERE id = (SELECT id FROM job WHERE "+same+
		" AND shape <> '' ORDER BY submit_ms DESC, id DESC LIMIT 1) AND json_valid(shape)", arg)
	if err != nil || len(zones) == 0 {
		return "", false, err
	}
	return zones[0], true, nil
}
