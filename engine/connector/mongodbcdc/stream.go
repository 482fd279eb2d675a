package mongodbcdc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb"
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// heartbeat is how long the server waits for an event before it answers with its position. Only that answer shows that the last
// transaction has ended.
const heartbeat = 50 * time.Millisecond

// Error codes of the server.
const (
	unauthorized = 13
	historyLost  = 286
	tooLarge     = 10334
)

// watch opens the change stream of the job's collections. One for several databases needs privileges for all of them.
func (db *database) watch(ctx context.Context, c mongodb.Client, o *options.ChangeStreamOptionsBuilder) (*mongo.ChangeStream, error) {
	names := map[string][]string{}
	for _, t := range db.source.Tables() {
		names[t.Path.Database] = append(names[t.Path.Database], t.Path.Table)
	}
	open := c.Watch
	scope := "readAnyDatabase"
	wanted := bson.A{bson.M{"operationType": invalidate}}
	for name, collections := range names {
		wanted = append(wanted, bson.M{"ns.db": name, "ns.coll": bson.M{"$in": collections}}, bson.M{"to.db": name, "to.coll": bson.M{"$in": collections}})
		if len(names) == 1 {
			open = c.Database(name).Watch
			scope = "read on the database " + name
		}
	}
	o.SetFullDocument(options.UpdateLookup).SetBatchSize(db.batchSize).SetMaxAwaitTime(heartbeat)
	if db.expanded {
		o.SetShowExpandedEvents(true)
	}
	// With its description, the update of a large document would exceed the limit of an event.
	stream, err := open(ctx, []bson.M{{"$match": bson.M{"$or": wanted}}, {"$project": bson.M{"updateDescription": 0}}}, o)
	if mongodb.HasCode(err, unauthorized) {
		err = retry.Permanent(advice.AboutSetup(fmt.Errorf("the user may not open the change stream; grant the role %s", scope)))
	}
	return stream, err
}

// probe checks that the change stream can be read from a position.
func (db *database) probe(ctx context.Context, from position) error {
	return db.server.Do(ctx, func(c mongodb.Client) error {
		stream, err := db.watch(ctx, c, options.ChangeStream().SetStartAtOperationTime(from.clusterTime()))
		if err == nil {
			defer mongodb.Release(stream.Close)
			stream.TryNext(ctx)
			err = stream.Err()
		}
		if mongodb.HasCode(err, historyLost) {
			return retry.Permanent(advice.AboutSetup(errors.New("the oplog no longer has the changes since startup.timestamp; " +
				"use startup.mode = initial")))
		}
		return err
	})
}

// log is the cdc.Log of a change stream. A goroutine reads it, because a canceled call would close the connection.
type log struct {
	db      *database
	tables  []*record.Schema
	cancel  context.CancelFunc
	batches chan []cdc.Event
	err     error // once batches is closed
	ready   []cdc.Event
}

// Open implements cdc.Database.
func (db *database) Open(ctx context.Context, from cdc.Offset, tables []*record.Schema) (cdc.Log, error) {
	at, err := parsePosition(from)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		own := db.source.Table(t.Table())
		if own == nil || max(own.Version, t.Version) > 1 { // the table has grown, see cdc.GrowingCapture
			continue
		}
		if mongodb.Fingerprint(own) != mongodb.Fingerprint(t) { // the next attempt plans with the checkpoint
			return nil, fmt.Errorf("this node has inferred other columns for %s than the job has", t.Table())
		}
	}
	l := &log{db: db, tables: tables, batches: make(chan []cdc.Event)}
	ctx, l.cancel = context.WithCancel(ctx)
	go func() {
		defer close(l.batches)
		l.err = db.server.Do(ctx, func(c mongodb.Client) error { return l.run(ctx, c, newTranslator(tables, at)) })
	}()
	return l, nil
}

// run returns only with an error. If the stream cannot continue, it reports the gap and starts again at the present.
func (l *log) run(ctx context.Context, c mongodb.Client, t *translator) error {
	t.lookup = func(collection record.TablePath, id bson.RawValue) (bson.Raw, error) {
		return l.db.source.Document(ctx, c, collection, id)
	}
	for {
		var gap string
		switch err := l.follow(ctx, c, t); {
		case mongodb.HasCode(err, historyLost):
			gap = "the resume token has expired: the oplog no longer has the changes since %s (replSetResizeOplog keeps them longer)"
		case mongodb.HasCode(err, tooLarge):
			gap = "a change event exceeds 16 MiB, so the server cannot send the changes since %s"
		default:
			return advice.Errorf("read the change stream: %w", err)
		}
		now, err := l.db.now(ctx)
		if err != nil {
			return err
		}
		t.skipTo(now, fmt.Sprintf(gap, time.Unix(int64(t.at.clusterTime().T), 0).UTC().Format(time.RFC3339)))
	}
}

// follow reads from the position of t until there is an error.
func (l *log) follow(ctx context.Context, c mongodb.Client, t *translator) error {
	for o := options.ChangeStream().SetStartAtOperationTime(t.at.clusterTime()); ; {
		stream, err := l.db.watch(ctx, c, o)
		if err != nil {
			return err
		}
		err = l.read(ctx, stream, t)
		mongodb.Release(stream.Close)
		if err != nil {
			return err
		}
		o = options.ChangeStream().SetStartAfter(stream.ResumeToken())
	}
}

// read returns nil when the server has invalidated the stream, because its database was dropped.
func (l *log) read(ctx context.Context, stream *mongo.ChangeStream, t *translator) (err error) {
	for size, first := 0, true; err == nil; first = false {
		switch {
		case stream.TryNext(ctx):
			size = size + len(stream.Current)
			err = t.add(slices.Clone(stream.Current))
		case stream.Err() != nil || stream.ID() == 0:
			return stream.Err()
		case !first: // the first response may be empty although there are events
			err = t.idle(stream.ResumeToken())
		}
		if err == nil && len(t.events) > 0 && (stream.RemainingBatchLength() == 0 || size > plugin.BatchBytes) {
			select {
			case l.batches <- t.events:
				t.events, size = nil, 0
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
	}
	return err
}

func (l *log) Next(ctx context.Context, wait time.Duration) (*cdc.Event, error) {
	if len(l.ready) == 0 {
		select {
		case l.ready = <-l.batches:
			if l.ready == nil {
				return nil, l.err
			}
		case <-time.After(wait):
			return nil, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	e := &l.ready[0]
	l.ready = l.ready[1:]
	return e, nil
}

func (l *log) Decoder(table int) (cdc.Decoder, error) {
	t := l.tables[table]
	d := l.db.source.NewDecoder(t)
	built := func() { l.db.source.ReportExtra(t, d, l.db.job.Report) }
	return decoder{Decoder: d, hasID: t.Index(document.ID) >= 0, built: built}, nil
}

func (*log) Confirm(cdc.Offset) {}

func (l *log) Close() error {
	l.cancel()
	for range l.batches {
	}
	return nil
}
