package mysqlcdc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// firstSince returns the position of the first transaction in or after the second of a time, or the end of the log if there is none.
// It fails if the log does not cover that time.
func (db *database) firstSince(ctx context.Context, since time.Time) (cdc.Offset, error) {
	since = since.Truncate(time.Second).UTC()
	future, err := db.rows(ctx, "SELECT 1 FROM DUAL WHERE UNIX_TIMESTAMP() < ?", since.Unix())
	if err != nil {
		return "", err
	}
	if len(future) > 0 {
		return "", retry.Permanent(advice.AboutSetup(fmt.Errorf("startup.timestamp (%s) is in the future by the server's clock; "+
			"use startup.mode = latest for the next change", since)))
	}
	end, err := db.End(ctx)
	if err != nil {
		return "", err
	}
	file, err := db.fileAt(ctx, since)
	if err != nil {
		return "", err
	}
	found := end
	err = db.readFrom(ctx, file, func(l *log, _ *event) bool {
		if !l.transaction.Time.Before(since) {
			found = l.transaction.At
			return false
		}
		return !db.Reached(l.at.text(), end)
	})
	return found, err
}

// fileAt returns the newest file of the log that was created before a time.
func (db *database) fileAt(ctx context.Context, at time.Time) (string, error) {
	files, err := db.files(ctx)
	if err != nil {
		return "", err
	}
	var created time.Time
	for _, file := range slices.Backward(files) {
		err := db.readFrom(ctx, file, func(_ *log, e *event) bool {
			created = e.time
			return e.kind != formatEvent
		})
		if err != nil || created.Before(at) {
			return file, err
		}
	}
	return "", retry.Permanent(advice.AboutSetup(fmt.Errorf("the binary log begins at %s, "+
		"so it may lack changes since startup.timestamp (%s, in milliseconds since 1970); "+
		"use startup.mode = initial to copy the tables, or earliest for the changes that the log still has", created.UTC(), at)))
}

// readFrom visits the events from the start of a file, until visit returns false.
func (db *database) readFrom(ctx context.Context, file string, visit func(l *log, e *event) bool) error {
	l, err := db.openAt(ctx, offset{file: file, pos: 4, server: db.server()}, nil, randomID)
	if err != nil {
		return err
	}
	defer l.Close()
	for {
		e, err := l.awaitEvent()
		if err == nil {
			err = errors.Join(ctx.Err(), l.read(ctx, e))
		}
		if err != nil || !visit(l, e) {
			return err
		}
	}
}
