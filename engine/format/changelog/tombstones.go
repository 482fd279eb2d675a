package changelog

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"seikan/engine/format/json"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
)

// OnTombstone is the option that WithTombstones reads.
var OnTombstone = option.Option{Key: "on_tombstone", Type: option.Enum, Choices: []string{"warn", "skip", "delete"}, Default: "warn", Group: option.Format,
	Doc: "What to do with a message without a value: `warn` skips it and warns unless it follows a delete, `skip` skips it silently, and `delete` deletes the row whose primary key is in the JSON key of the message."}

// WithTombstones makes the reading of any format treat messages without a value as OnTombstone says. Each decoder must get the messages
// of one partition, in order.
func WithTombstones(opts *option.Values, format plugin.MessageFormat, r plugin.MessageReading) (plugin.MessageReading, error) {
	switch opts.String(OnTombstone.Key) {
	case "skip":
		return r, nil
	case "warn":
		return &tombstones{MessageReading: r}, nil
	}
	switch format.(type) {
	case json.Messages, Connect:
	case Debezium:
		if opts.Given(tableFilter.Key) {
			return nil, opts.Problem(OnTombstone.Key, "", "delete excludes table_filter, because a tombstone does not name its table")
		}
	default:
		return nil, opts.Problem(OnTombstone.Key, "", "delete needs the format json, debezium_json or compatible_kafka_connect_json")
	}
	key := r.Schema().PrimaryKey
	if key == nil || len(key.Columns) == 0 {
		return nil, opts.Problem(OnTombstone.Key, "", "delete needs a primaryKey in the schema")
	}
	return &tombstones{MessageReading: r, deleteBy: key.Columns}, nil
}

type tombstones struct {
	plugin.MessageReading
	deleteBy []string // the primary key, or nil to warn
}

// Decoder implements plugin.MessageReading.
func (t *tombstones) Decoder() (plugin.MessageDecoder, error) {
	rows, err := t.MessageReading.Decoder()
	if err != nil {
		return nil, err
	}
	if t.deleteBy != nil {
		return &tombstoneDeleter{rows: rows, primaryKey: t.deleteBy}, nil
	}
	return &tombstoneWarner{rows: rows}, nil
}

// isTombstone also recognizes what some versions of Kafka Connect's JsonConverter write for null.
func isTombstone(value []byte) bool {
	return value == nil || string(value) == "null" || string(value) == `{"schema":null,"payload":null}`
}

// lastRow returns the index of the last row of a message, or -1 if it has none.
func lastRow(rows plugin.Decoded, message int) int {
	if rows.Of == nil && rows.Data != nil && int64(message) < rows.Data.NumRows() {
		return message
	}
	if next, _ := slices.BinarySearch(rows.Of, int32(message+1)); next > 0 && int(rows.Of[next-1]) == message {
		return next - 1
	}
	return -1
}

// tombstoneWarner reports tombstones that may be the only sign of a delete.
type tombstoneWarner struct {
	rows plugin.MessageDecoder
	gone []byte // see goneKey; of the last message of the previous call
}

// Decode implements plugin.MessageDecoder.
func (d *tombstoneWarner) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	out, err := d.rows.Decode(ctx, messages)
	if err != nil || len(messages) == 0 {
		return out, err
	}
	skipped := report.Difference{Code: report.ChangesMissed, Remedy: setOnTombstone,
		Cause: "messages without a value (tombstones) are skipped, so deleted rows may stay in the target"}
	for i := range messages {
		m := &messages[i]
		if (len(m.Value) > 0 && !isTombstone(m.Value)) || lastRow(out, i) >= 0 {
			continue
		}
		gone := d.gone
		if i > 0 {
			gone = goneKey(messages, out, i-1)
		}
		if len(m.Key) == 0 || !bytes.Equal(m.Key, gone) {
			skipped.Count++
			if skipped.Count == 1 {
				skipped.Example = placeOf(m)
			}
		}
	}
	if skipped.Count > 0 {
		out.Differences = append(out.Differences, skipped)
	}
	d.gone = append(d.gone[:0], goneKey(messages, out, len(messages)-1)...)
	return out, nil
}

// goneKey returns the key of message i if it leaves no row in the target, as a delete or a change of another table does.
func goneKey(messages []plugin.Message, rows plugin.Decoded, i int) []byte {
	if row := lastRow(rows, i); row < 0 || (rows.Kinds != nil && rows.Kinds[row] == record.Delete) {
		return messages[i].Key
	}
	return nil
}

// tombstoneDeleter reads the key of a tombstone as a deleted row.
type tombstoneDeleter struct {
	rows       plugin.MessageDecoder
	primaryKey []string
	keys       connectMessages
}

// Decode implements plugin.MessageDecoder.
func (d *tombstoneDeleter) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	messages = slices.Clone(messages)
	var deletes []int
	var rejected []plugin.RejectedMessage
	for i := range messages {
		m := &messages[i]
		if len(m.Value) > 0 && !isTombstone(m.Value) {
			continue
		}
		if err := d.check(m); err != nil {
			m.Value = nil
			rejected = append(rejected, plugin.RejectedMessage{Index: i, Err: err})
		} else {
			m.Value, deletes = m.Key, append(deletes, i)
		}
	}
	out, err := d.rows.Decode(ctx, messages)
	if err != nil {
		return out, err
	}
	for _, i := range deletes {
		if row := lastRow(out, i); row >= 0 {
			if out.Kinds == nil {
				out.Kinds = slices.Repeat([]record.RowKind{record.Insert}, int(out.Data.NumRows()))
			}
			out.Kinds[row] = record.Delete
		}
	}
	addRejected(&out, rejected)
	return out, nil
}

// check makes sure that m is a tombstone whose key identifies a row.
func (d *tombstoneDeleter) check(m *plugin.Message) error {
	if !isTombstone(m.Value) {
		return advice.Errorf("the value is empty; only a null value is a tombstone")
	}
	missing := slices.Clone(d.primaryKey)
	key, _, err := d.keys.open(m.Key)
	if err == nil {
		err = members(key, func(name, value []byte) error {
			missing = slices.DeleteFunc(missing, func(column string) bool { return !isNull(value) && header.Same(string(name), column) })
			return nil
		})
	}
	if err != nil || len(missing) > 0 {
		return advice.Errorf("the key of a tombstone is %.60q; expected a JSON object with %s",
			advice.Value(m.Key), advice.Plain(strings.Join(d.primaryKey, ", ")))
	}
	return nil
}

var setOnTombstone = advice.Define("%s, or skip if they are no deletes", advice.Set("on_tombstone", "delete"))
