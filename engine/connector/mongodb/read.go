package mongodb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

// errEnough ends find without an error.
var errEnough = errors.New("enough documents")

// ClusterTime returns the time of the primary's newest write.
func ClusterTime(ctx context.Context, c Client) (bson.Timestamp, error) {
	var reply struct {
		At bson.Timestamp `bson:"operationTime"`
	}
	err := c.Database("admin").RunCommand(ctx, bson.M{"ping": 1}).Decode(&reply)
	return reply.At, err
}

// find calls each with the documents of a query. It sends the command itself, because Collection.Find cannot set maxTimeMS or afterClusterTime.
func (s *Source) find(ctx context.Context, c Client, t *table, query bson.D, each func(bson.Raw) error) error {
	const firstResponse, responseBytes = 16, 2 * plugin.BatchBytes
	command := slices.Concat(bson.D{{Key: "find", Value: t.Path.Table}, {Key: "batchSize", Value: firstResponse}}, query)
	// With a deadline or the URI's timeoutMS, the driver adds maxTimeMS, and the server refuses a second one.
	if _, limited := ctx.Deadline(); s.reading.maxTime > 0 && !limited && c.options.Timeout == nil {
		command = append(command, bson.E{Key: "maxTimeMS", Value: s.reading.maxTime.Milliseconds()})
	}
	member := options.RunCmd()
	if s.reading.Followed {
		now, err := ClusterTime(ctx, c)
		if err != nil {
			return err
		}
		command = append(command, bson.E{Key: "readConcern", Value: bson.M{"level": "majority", "afterClusterTime": now}})
	} else {
		member.SetReadPreference(c.options.ReadPreference)
		if concern := c.options.ReadConcern; concern != nil {
			command = append(command, bson.E{Key: "readConcern", Value: bson.M{"level": concern.Level}})
		}
	}
	cursor, err := c.Database(t.Path.Database).RunCommandCursor(ctx, command, member)
	if err != nil {
		return err
	}
	defer Release(cursor.Close)
	for count, size := int64(0), int64(0); err == nil && cursor.Next(ctx); {
		count, size = count+1, size+int64(len(cursor.Current))
		if cursor.RemainingBatchLength() == 0 {
			cursor.SetBatchSize(int32(min(s.reading.FetchSize, responseBytes*count/size+1)))
			count, size = 0, 0
		}
		err = each(cursor.Current)
	}
	if err == errEnough {
		return nil
	}
	return cmp.Or(err, cursor.Err())
}

// Document returns the document with an _id, or nil.
func (s *Source) Document(ctx context.Context, c Client, path record.TablePath, id bson.RawValue) (found bson.Raw, err error) {
	query := bson.D{{Key: "filter", Value: bson.M{document.ID: bson.M{"$eq": id}}}, {Key: "limit", Value: 1}}
	err = s.find(ctx, c, &table{Collection: Collection{Path: path}}, query, func(doc bson.Raw) error {
		found = slices.Clone(doc)
		return nil
	})
	return found, err
}

// emitter takes a batch with the errors of its rejected rows, and the position after it, which is nil unless the table is indexed.
type emitter func(rows *record.Batch, rejected map[int]error, token []byte) error

// position is the token of a split or a page.
type position struct {
	ID bson.RawValue `bson:"_id"` // of the last document
	// Misfit is the first result of document.Decoder.Misfit up to here. Only a source whose changes are followed keeps it.
	Misfit string `bson:"misfit,omitempty"`
	// Outgrown indicates that a document up to here needs other columns. A pass follows, which reports the differences.
	Outgrown bool `bson:"outgrown,omitempty"`
}

// positionAt returns the position of a token. It is zero if the token is empty or no position at all.
func positionAt(token []byte) (at position) {
	if bson.Unmarshal(token, &at) != nil {
		return position{}
	}
	return at
}

// Misfit implements cdc.MisfitCapture.
func (s *Source) Misfit(split plugin.Split) string { return positionAt(split.At.Token).Misfit }

// Outgrown implements cdc.GrowingCapture.
func (s *Source) Outgrown(split plugin.Split) bool { return positionAt(split.At.Token).Outgrown }

// batches reads a range from after a position, which may be nil. growth gets the documents, unless it is nil.
func (s *Source) batches(ctx context.Context, c Client, t *table, b bounds, after bson.Raw, maxRows int,
	growth *document.Growth, differs report.Reporter, emit emitter) (err error) {
	if len(after) > 0 {
		if b.From, err = bson.Marshal(position{ID: after.Lookup(document.ID)}); err != nil {
			return retry.Permanent(fmt.Errorf("invalid position: %w", err))
		}
	}
	earlier := positionAt(after)
	decoder := s.NewDecoder(t.schema)
	defer decoder.Release()
	var last bson.RawValue
	rows := 0
	size := 0
	rejected := map[int]error{}
	flush := func() (err error) {
		var token []byte
		at := position{ID: last, Outgrown: earlier.Outgrown || (growth != nil && growth.Table() != t.schema)}
		if s.reading.Followed && s.job.Has(release.FollowedReads) && !at.Outgrown { // release 0.2.0 takes the whole token for a bound of the index
			at.Misfit = cmp.Or(earlier.Misfit, decoder.Misfit())
		}
		if !at.Outgrown {
			s.ReportExtra(t.schema, decoder, differs)
		}
		if t.indexed {
			token, err = bson.Marshal(at)
		}
		if err == nil {
			err = emit(record.NewBatch(t.schema, decoder.Build()), rejected, token)
		}
		rows = 0
		size = 0
		rejected = map[int]error{}
		return err
	}
	err = s.find(ctx, c, t, s.query(t, b), func(doc bson.Raw) error {
		id := doc.Lookup(document.ID)
		repeated := len(after) > 0 && id.Equal(after.Lookup(document.ID))
		after = nil
		if repeated {
			return nil
		}
		if growth != nil {
			if err := growth.Add(doc); err != nil {
				return err
			}
		}
		last.Type = id.Type
		last.Value = append(last.Value[:0], id.Value...)
		if err := decoder.Add(doc); err != nil {
			rejected[rows] = advice.Errorf("collection %s, %w", advice.Plain(t.Path), err)
		}
		rows, size = rows+1, size+len(doc)
		if rows >= maxRows || size >= plugin.BatchBytes {
			return flush()
		}
		return nil
	})
	if err == nil && rows > 0 {
		err = flush()
	}
	return err
}

func (s *Source) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	t, after := s.tables[split.Table], split.At.Token
	var b bounds
	if err := json.Unmarshal(split.Data, &b); err != nil {
		return retry.Permanent(fmt.Errorf("split %s: %w", split.ID, err))
	}
	if b.Plan != s.planOf(t) {
		return advice.Errorf("collection %s was split with other columns or options than this node has; "+
			"submit the job again, with a schema if the first documents keep changing",
			advice.Plain(t.Path))
	}
	policy, resumable := retry.Outage(out.Task.Log), true
	policy.Retryable = func(err error) bool { return resumable && !retry.IsPermanent(err) }
	var growth *document.Growth
	if !out.Task.FixedColumns {
		growth = s.Growth(ctx, t.schema)
	}
	if growth != nil { // only the pass decides on types, so the readers need not scan the collection
		growth.Exceeds = func(string, float64, bool) (bool, error) { return false, nil }
	}
	emit := func(rows *record.Batch, rejected map[int]error, token []byte) error {
		after, resumable = token, t.indexed
		return out.EmitRows(rows, rejected, token)
	}
	attempt := func(c Client) error {
		err := s.batches(ctx, c, t, b, after, out.Task.MaxRows(), growth, out.Task.Report, emit)
		if err != nil || s.reading.Followed { // the change stream reports a drop
			return err
		}
		now, err := Lookup(ctx, c, t.Path) // find takes a missing collection for an empty one
		if err == nil && (now == nil || now.uuid != b.UUID) {
			return retry.Permanent(advice.Errorf("collection %s was dropped, renamed or replaced while it was read; run the job again",
				advice.Plain(t.Path)))
		}
		return err
	}
	return policy.Do(ctx, func() error { return s.server.Do(ctx, attempt) })
}

// pageBatches limits a page, which is held in memory.
const pageBatches = 4

// Page implements cdc.Capture.
func (s *Source) Page(ctx context.Context, schema *record.Schema, after []byte) (*cdc.Page, error) {
	return s.page(ctx, schema, after, nil)
}

// GrowingPage implements cdc.GrowingCapture.
func (s *Source) GrowingPage(ctx context.Context, schema *record.Schema, after []byte) (*cdc.Page, error) {
	return s.page(ctx, schema, after, s.Growth(ctx, schema))
}

func (s *Source) page(ctx context.Context, schema *record.Schema, after []byte, growth *document.Growth) (*cdc.Page, error) {
	t, p := *s.tables[schema.Table()], &cdc.Page{}
	t.schema = schema
	batches := 0
	collect := func(rows *record.Batch, rejected map[int]error, token []byte) error {
		defer rows.Release()
		p.Misfit = positionAt(token).Misfit
		keep := make([]bool, rows.Rows())
		for i := range keep {
			keep[i] = rejected[i] == nil
			if !keep[i] {
				p.Rejected = append(p.Rejected, plugin.DirtyRow{Raw: rows.RowText(i), Err: retry.Permanent(rejected[i]), Table: schema.Table()})
			}
		}
		if len(rejected) < len(keep) {
			kept, err := record.Filter(rows, keep)
			if err != nil {
				return err
			}
			p.Batches = append(p.Batches, kept)
		}
		batches++
		if batches < pageBatches {
			return nil
		}
		p.Next = token
		return errEnough
	}
	err := s.server.Do(ctx, func(c Client) error {
		if err := s.batches(ctx, c, &t, bounds{}, after, plugin.BatchRows, growth, s.job.Report, collect); err != nil && err != errEnough {
			return err
		}
		now, err := Lookup(ctx, c, t.Path) // a pass must not empty the target of a missing collection
		if err == nil && now == nil {
			return &cdc.ChangedError{}
		}
		return err
	})
	if err != nil {
		p.Release()
		return nil, err
	}
	if growth != nil && growth.Table() != schema {
		p.Grown = growth.Table()
	}
	return p, nil
}
