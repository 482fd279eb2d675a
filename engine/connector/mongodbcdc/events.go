package mongodbcdc

import (
	"fmt"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

const invalidate = "invalidate"

// translator turns change events into those of a cdc.Log.
type translator struct {
	tables map[record.TablePath]int
	at     position
	inside bool // of a transaction, whose events all have the time of at
	events []cdc.Event
	lookup func(collection record.TablePath, id bson.RawValue) (bson.Raw, error) // returns nil for a missing document
}

func newTranslator(tables []*record.Schema, at position) *translator {
	t := &translator{tables: map[record.TablePath]int{}, at: at}
	for i, table := range tables {
		t.tables[table.Path] = i
	}
	return t
}

// add takes ownership of a change event.
func (t *translator) add(change bson.Raw) error {
	token, _ := change.Lookup("_id").DocumentOK()
	at, err := positionOf(token)
	if err != nil || at.token <= t.at.token {
		return err
	}
	if t.inside && at.time != t.at.time {
		t.boundary()
	}
	t.at = at
	if !t.inside {
		ms, ok := change.Lookup("wallTime").DateTimeOK()
		if !ok {
			ms = int64(at.clusterTime().T) * 1000
		}
		t.events = append(t.events, cdc.Event{Kind: cdc.Begin, Transaction: cdc.Transaction{At: at.offset(), Time: time.UnixMilli(ms)}})
		t.inside = true
	}
	if err = t.translate(change); err == nil && !inTransaction(change) {
		t.boundary()
	}
	return err
}

func inTransaction(change bson.Raw) bool { return change.Lookup("txnNumber").Type != 0 }

func (t *translator) translate(change bson.Raw) (err error) {
	const replaced = cdc.Adds | cdc.Removes
	operation, _ := change.Lookup("operationType").StringValueOK()
	key, hasKey := change.Lookup("documentKey").DocumentOK()
	doc, hasDocument := change.Lookup("fullDocument").DocumentOK()
	from := pathIn(change, "ns")
	// If the shard key has changed, the server looks for an updated document under the old one. A move to another shard is a delete and an
	// insert, in any order.
	mayHaveMoved := func() bool {
		return (operation == "update" && !hasDocument) || (operation == "delete" && inTransaction(change))
	}
	if fields, _ := key.Elements(); len(fields) > 1 && mayHaveMoved() {
		if doc, err = t.lookup(from, key.Lookup(document.ID)); err != nil {
			return err
		}
		hasDocument = doc != nil
		if hasDocument {
			operation = "update"
		}
	}
	switch operation {
	case "insert", "replace", "update", "delete":
		e := cdc.Event{Kind: cdc.Update, After: [][]byte{doc}}
		switch {
		case operation == "delete" && hasKey:
			e = cdc.Event{Kind: cdc.Delete, Before: [][]byte{key, nil}}
		case operation == "update":
			e.Gone = !hasDocument // a delete, a drop or a rename follows
		case !hasDocument:
			return retry.Permanent(fmt.Errorf("an event of the type %s for %s has no document", operation, from))
		case operation == "insert":
			e.Kind = cdc.Insert
		}
		t.emit(from, e)
	case "drop":
		t.emit(from, altered(cdc.Drops, "the collection was dropped"))
	case "rename":
		to := pathIn(change, "to")
		t.emit(from, altered(cdc.Drops, "the collection was renamed to "+to.String()))
		t.emit(to, altered(replaced, "the collection was replaced by renaming "+from.String()))
	case "create":
		t.emit(from, altered(replaced, "the collection was created again"))
	case invalidate, "modify", "createIndexes", "dropIndexes", "startIndexBuild", "abortIndexBuild", "shardCollection", "refineCollectionShardKey", "reshardCollection":
	default:
		t.emit(from, altered(replaced, "the change stream has an event of the unknown type "+operation))
	}
	return nil
}

func pathIn(change bson.Raw, field string) (path record.TablePath) {
	path.Database, _ = change.Lookup(field, "db").StringValueOK()
	path.Table, _ = change.Lookup(field, "coll").StringValueOK()
	return path
}

func altered(effect cdc.Effect, what string) cdc.Event {
	return cdc.Event{Kind: cdc.Altered, Effect: effect, Statement: what}
}

func (t *translator) emit(collection record.TablePath, e cdc.Event) {
	var followed bool
	if e.Table, followed = t.tables[collection]; followed {
		t.events = append(t.events, e)
	}
}

// boundary ends the current transaction, or reports the position if there is none.
func (t *translator) boundary() {
	kind := cdc.Idle
	if t.inside {
		kind = cdc.Commit
	}
	t.events = append(t.events, cdc.Event{Kind: kind, Offset: t.at.offset()})
	t.inside = false
}

// idle takes the token of a response without events. It keeps the position of quiet collections within the oplog.
func (t *translator) idle(token bson.Raw) error {
	at, err := positionOf(token)
	if at.token > t.at.token {
		t.at = at
	}
	t.at.complete = t.at.complete || at.time >= t.at.time
	t.boundary()
	return err
}

// skipTo reports that any document may have changed up to a position.
func (t *translator) skipTo(at position, why string) {
	t.boundary() // within a resumed transaction, the reports would count as repeated
	for i := range len(t.tables) {
		e := altered(cdc.Adds|cdc.Removes, why)
		e.Table = i
		t.events = append(t.events, e)
	}
	t.at = at
	t.boundary()
}

// decoder is the cdc.Decoder of a collection. A row of the log is one document; that of a delete has a second, empty value.
type decoder struct {
	*document.Decoder
	hasID bool
	built func() // reports the differences of a batch
}

var (
	_ cdc.RowPrinter    = decoder{}
	_ cdc.MisfitDecoder = decoder{}
)

func (d decoder) Add(row [][]byte) error {
	err := d.Decoder.Add(row[0])
	if len(row) > 1 && !d.hasID {
		return advice.Errorf("a delete has only the field _id, which the schema lacks; add it, and make it the key of the target")
	}
	return err
}

func (d decoder) Build() arrow.RecordBatch {
	d.built()
	return d.Decoder.Build()
}

func (decoder) Key(int, []byte) any { return nil }

func (decoder) Text(_ int, doc []byte) string { return string(document.Text(doc)) }

func (decoder) RowText(row [][]byte) []byte { return document.Text(row[0]) }
