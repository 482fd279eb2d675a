package state

import (
	"context"
	"fmt"
	"slices"

	"seikan/db"
)

// deliveredPiece limits the bytes of one write or read of a copy, so that a long list of files does not hold up other writes.
const deliveredPiece = 256 << 10

// DeliveredCopies returns the sorted names of the copies in a folder. It returns ErrUpgrading until the schema has copies.
func (j *Jobs) DeliveredCopies(ctx context.Context, folder string) ([]string, error) {
	const query = "SELECT name FROM delivered_copy WHERE name > ? AND name < ? AND piece = 0 ORDER BY name"
	return list(ctx, j, (*row).text, query, folder, folder+"~")
}

// PutDeliveredCopy stores the copy of an object with cursors or delivered files. data must not be empty. Concurrent calls for a
// name must have the same data.
func (j *Jobs) PutDeliveredCopy(ctx context.Context, name string, data []byte) error {
	pieces := slices.Collect(slices.Chunk(data, deliveredPiece))
	for i, piece := range slices.Backward(pieces) {
		statements := []db.Statement{
			db.S("DELETE FROM delivered_copy WHERE name = ? AND (piece IN (0, ?) OR piece >= ?)", name, int64(i), int64(len(pieces))),
			db.S("INSERT INTO delivered_copy(name, piece, data) VALUES (?, ?, ?)", name, int64(i), piece),
		}
		if err := j.do(ctx, "copy "+name, func() ([]db.Statement, error) { return statements, nil }); err != nil {
			return err
		}
	}
	return nil
}

// DeliveredCopy returns what PutDeliveredCopy has stored, or ErrNotFound.
func (j *Jobs) DeliveredCopy(ctx context.Context, name string) (data []byte, _ error) {
	const query = "SELECT data, (SELECT max(piece) FROM delivered_copy WHERE name = ?) FROM delivered_copy WHERE name = ? AND piece = ?"
	for piece := int64(0); ; piece++ {
		rows, err := j.query(ctx, query, name, name, piece)
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 {
			return nil, fmt.Errorf("the copy of %s: %w", name, ErrNotFound)
		}
		data = append(data, rows[0].blob()...)
		if rows[0].number() == piece {
			return data, nil
		}
	}
}

// DeleteDeliveredCopies deletes copies in one write. Missing ones are not an error.
func (j *Jobs) DeleteDeliveredCopies(ctx context.Context, names ...string) error {
	if len(names) == 0 {
		return nil
	}
	var statements []db.Statement
	for _, name := range names {
		statements = append(statements, db.S("DELETE FROM delivered_copy WHERE name = ?", name))
	}
	return j.do(ctx, "delete copies of delivered data", func() ([]db.Statement, error) { return statements, nil })
}

// DeliveredBeforeRestore returns the ID of a run of a job that had finished with new data before the state was restored, or "".
func (j *Jobs) DeliveredBeforeRestore(ctx context.Context, name, file string) (string, error) {
	same, arg := sameJobCondition(name, file)
	ids, err := list(ctx, j, (*row).text, "SELECT id FROM job WHERE "+same+` AND status = 'FINISHED'
		AND finish_ms <= (SELECT max(began_ms) FROM incarnation WHERE restored_from <> '')
		AND EXISTS (SELECT 1 FROM event WHERE job_id = job.id AND kind = ?) ORDER BY finish_ms DESC LIMIT 1`, arg, ClaimKind)
	if err != nil || len(ids) == 0 {
		return "", err
	}
	return ids[0], nil
}
