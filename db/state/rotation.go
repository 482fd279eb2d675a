package state

import (
	"context"

	"seikan/db"
)

// Rotation is the newest rotation of the cluster key. It is zero if there was none.
type Rotation struct {
	Number int64  // increases with each change
	KeyID  string // of the key that seals new values
	// Resealed indicates that no value needed another key when FirstBackup was taken.
	Resealed bool
	// FirstBackup is the number of the oldest backup that needs no other key, or 0 in a cluster without backups.
	FirstBackup int64
}

// Rotation returns the newest rotation of the cluster key.
func (j *Jobs) Rotation(ctx context.Context) (Rotation, error) {
	rows, err := j.query(ctx, "SELECT number, key_id, resealed, first_backup FROM key_rotation")
	if err != nil || len(rows) == 0 {
		return Rotation{}, err
	}
	r := rows[0]
	return Rotation{Number: r.number(), KeyID: r.text(), Resealed: r.number() != 0, FirstBackup: r.number()}, nil
}

// SetRotation stores a change of what Rotation has returned, and increases its Number. It returns ErrConflict if another change
// came first.
func (j *Jobs) SetRotation(ctx context.Context, r *Rotation) error { return j.setRotation(ctx, r) }

// ActivateKey is SetRotation for a new key, and records who has activated it.
func (j *Jobs) ActivateKey(ctx context.Context, r *Rotation) error {
	by, _ := ActorOf(ctx)
	return j.setRotation(ctx, r, j.audit(KeyActivated, "", AuditDetail{Actor: by, Data: r.KeyID}))
}

func (j *Jobs) setRotation(ctx context.Context, r *Rotation, also ...db.Statement) error {
	const number = "coalesce((SELECT number FROM key_rotation), 0)"
	err := j.do(ctx, "record the rotation of the cluster key", func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT "+number)
		if err != nil {
			return nil, err
		}
		if rows[0].number() != r.Number {
			return nil, ErrConflict
		}
		const put = "INSERT OR REPLACE INTO key_rotation(one, number, key_id, resealed, first_backup) VALUES (1, ?, ?, ?, ?)"
		out := append(db.Guard(number+" = ?", r.Number), db.S(put, r.Number+1, r.KeyID, r.Resealed, r.FirstBackup))
		return append(out, also...), nil
	})
	if err == nil {
		r.Number++
	}
	return err
}
