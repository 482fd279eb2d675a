// Package rejected keeps the rows that jobs reject in the checkpoint storage, for people to inspect, retry or discard.
//
// Start reading at [Writer.Add] in writer.go, which tasks call, and then at [Service.DoHere] in service.go, which
// serves people. store.go has the stored format, and causes.go groups rows for the console.
//
// A row must never be deleted unless its key was written to its target, a later run keeps it ([Earlier]), it was discarded on
// request, or it is older than [MaxAge]. No row is shown, retried or discarded before the audit log has
// recorded the request.
package rejected

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
)

// The limits of the kept rows of a job.
const (
	MaxRows  = 10_000
	MaxBytes = 64 << 20
	MaxAge   = 30 * 24 * time.Hour
)

// root has a folder for each job. Its objects are JSON arrays of rows, named MILLISECONDS-ROWS-RANDOM.json.
const root = "seikan-rejected/"

var objectName = lazyregexp.New(`^\d+-\d+-[0-9a-f]{16,}\.json$`)

// Row is a rejected row.
type Row struct {
	ID       string `json:"id"` // the same if the row is rejected again after a restart
	AtMS     int64  `json:"at_ms"`
	Order    int64  `json:"order"` // increases with each row
	Table    string `json:"table"`
	Column   string `json:"column,omitempty"` // if the reason names one
	Reason   string `json:"reason"`
	Text     string `json:"text"`            // the row as it was found
	Bytes    []byte `json:"bytes,omitempty"` // the same, if that is not UTF-8
	Pipeline int    `json:"pipeline"`
	Action   string `json:"action"`           // the source, transform or sink that has rejected it
	Values   []byte `json:"values,omitempty"` // for a retry; not in lists
	JobID    string `json:"job_id,omitempty"` // of the run that has rejected it; only in lists
	// Attempt is the attempt of the pipeline that has rejected the row.
	Attempt int64 `json:"attempt,omitempty"`
	// Key names the columns of the row's key.
	Key []string `json:"key,omitempty"`
	// Target is a digest of where a sink of a batch run would have written the row; not in lists.
	Target string `json:"target,omitempty" jsonschema:"-"`
	// Message is Reason without its place and advice, if that is shorter.
	Message string `json:"message,omitempty"`
	// Statement is SQL after which the target accepts the row.
	Statement string `json:"statement,omitempty"`
	// Cells are the columns of the row, if they are known. Rows with Values get them, and Change, only in a Cause.
	Cells  []Cell `json:"cells,omitempty"`
	Change string `json:"change,omitempty"` // INSERT, UPDATE_BEFORE, UPDATE_AFTER or DELETE

	ReasonParts advice.Packed `json:"reason_parts,omitempty" jsonschema:"-"`
}

func folder(jobID string) string { return root + jobID + "/" }

// put stores rows, oldest first, as a new object.
func put(ctx context.Context, blobs storage.Store, jobID string, rows []Row) error {
	data, err := json.Marshal(rows)
	if err != nil {
		return err
	}
	newest := rows[len(rows)-1]
	name := fmt.Sprintf("%s%d-%d-%s.json", folder(jobID), newest.AtMS, len(rows), state.RandomID())
	_, err = blobs.Put(ctx, name, bytes.NewReader(data))
	return err
}

// parseName returns the time of the newest row of an object and the number of its rows, which is 0 for a foreign object.
func parseName(o storage.Info) (atMS, rows int64) {
	_, _ = fmt.Sscanf(path.Base(o.Name), "%d-%d-", &atMS, &rows)
	return atMS, rows
}

type object struct {
	name string
	rows []Row
}

// read returns the objects of a job, oldest first.
func read(ctx context.Context, blobs storage.Store, jobID string) ([]object, error) {
	all, err := storage.All(ctx, blobs, folder(jobID))
	out := make([]object, len(all))
	var reads errgroup.Group
	reads.SetLimit(16)
	for i, o := range all {
		reads.Go(func() error {
			data, err := storage.ReadAll(ctx, blobs, o.Name)
			out[i].name = o.Name
			if err == nil {
				err = json.Unmarshal(data, &out[i].rows)
			}
			if err != nil && !errors.Is(err, storage.ErrNotExist) {
				return fmt.Errorf("read the rejected rows in %s: %w", o.Name, err)
			}
			return nil
		})
	}
	return out, errors.Join(err, reads.Wait())
}

// remove deletes the selected rows. It writes the others before it deletes their object, so a crash loses none.
func remove(ctx context.Context, blobs storage.Store, jobID string, objects []object, selected func(Row) bool) error {
	var outdated []string
	for _, o := range objects {
		rest := slices.DeleteFunc(slices.Clone(o.rows), selected)
		if len(rest) == len(o.rows) {
			continue
		}
		outdated = append(outdated, o.name)
		if len(rest) > 0 {
			if err := put(ctx, blobs, jobID, rest); err != nil {
				return err
			}
		}
	}
	return blobs.Delete(ctx, outdated...)
}

// Expire deletes the rows of all jobs that are older than MaxAge.
func Expire(ctx context.Context, blobs storage.Store, now time.Time) error {
	all, err := storage.All(ctx, blobs, root)
	if err != nil {
		return err
	}
	for _, o := range all {
		newestMS, rows := parseName(o)
		if rows <= 0 || !objectName.MatchString(path.Base(o.Name)) || now.Sub(time.UnixMilli(newestMS)) <= MaxAge {
			continue
		}
		if err := blobs.Delete(ctx, o.Name); err != nil {
			return err
		}
	}
	return nil
}

// ExpireEvery is how often a process that keeps running looks for old rows.
const ExpireEvery = 10 * time.Minute

// Expirer limits how often Expire runs, which lists the rows of all jobs. The zero value is ready to use, and it is safe
// for concurrent use.
type Expirer struct {
	mu   sync.Mutex
	last time.Time // of the last Expire that succeeded
}

// ExpireIfDue calls Expire, unless that has succeeded within the last ExpireEvery.
func (e *Expirer) ExpireIfDue(ctx context.Context, blobs storage.Store, now time.Time) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.Sub(e.last) < ExpireEvery {
		return nil
	}
	if err := Expire(ctx, blobs, now); err != nil {
		return err
	}
	e.last = now
	return nil
}
