package elasticsearch

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// A field that a document lacks is null in its row. The source notes such fields, and the sink leaves them out again.

// wholeDocuments is a reading whose absent fields are record.RowNote.Missing.
type wholeDocuments struct{ plugin.MessageReading }

func (w wholeDocuments) Decoder() (plugin.MessageDecoder, error) {
	d, err := w.MessageReading.Decoder()
	return wholeDecoder{d}, err
}

type wholeDecoder struct{ plugin.MessageDecoder }

func (w wholeDecoder) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	decoded, err := w.MessageDecoder.Decode(ctx, messages)
	for i, note := range decoded.Notes {
		decoded.Notes[i] = record.RowNote{Missing: note.Absent}
	}
	return decoded, err
}

// omittedFields returns the nulls to leave out of each row of a batch that goes to the index of d, or nil if there are none. A merge
// cannot remove a field, so it keeps the nulls that overwrite a stored value.
func (s *sink) omittedFields(ctx context.Context, task plugin.Task, b *record.Batch, d *documents,
	indexOf func(row int) ([]byte, error)) ([]record.Absent, error) {
	var omitted []record.Absent
	for row, note := range b.Notes {
		if note.Missing == nil {
			continue
		}
		if name, err := indexOf(row); err != nil || strings.ToLower(string(name)) != d.index { // the encoder rejects a row without a name
			continue
		}
		if omitted == nil {
			omitted = make([]record.Absent, b.Rows())
		}
		omitted[row] = s.target.origin.inColumns(note.Missing)
	}
	if omitted == nil || !d.merge {
		return omitted, nil
	}
	var rows []int
	var ids []string
	for row := range omitted {
		if id, _, err := d.idOf(row); omitted[row] != nil && err == nil && len(id) > 0 { // the encoder rejects a row without an ID
			rows = append(rows, row)
			ids = append(ids, string(id))
		}
	}
	if ids == nil {
		return nil, nil
	}
	var stored struct{ Docs []storedDocument }
	path := indexPath(d.index) + "/_mget?filter_path=" + url.QueryEscape("docs.found,docs._source,docs.error.type")
	err := s.policy(task).Do(ctx, func() error { return s.target.call(ctx, "POST", path, object{"ids": ids}, &stored) })
	if err != nil && !retry.IsPermanent(err) {
		return nil, fmt.Errorf("read the documents to merge into: %w", err)
	}
	if len(stored.Docs) != len(rows) { // a writer may lack the privilege
		return nil, nil
	}
	for i, row := range rows {
		omitted[row] = stored.Docs[i].lacking(omitted[row])
	}
	return omitted, nil
}

// inColumns returns the missing fields of a document under the names of their columns. o may be nil.
func (o *origin) inColumns(missing record.Absent) record.Absent {
	if o == nil || !o.renames {
		return missing
	}
	var renamed record.Absent
	for column, name := range o.fields {
		if within, found := missing[name]; found {
			renamed = renamed.With(column, within)
		}
	}
	return renamed
}

// storedDocument is a part of the response to _mget.
type storedDocument struct {
	Source json.RawMessage `json:"_source"`
	Error  struct{ Type string }
}

// lacking returns those of some fields in which the document is known to have no value.
func (d storedDocument) lacking(fields record.Absent) record.Absent {
	if d.Error.Type != "" && d.Error.Type != "index_not_found_exception" {
		return nil
	}
	return withoutStored(fields, d.Source)
}

// withoutStored returns the fields that have no value in a JSON value. A merge replaces anything but an object as a whole.
func withoutStored(fields record.Absent, stored []byte) (rest record.Absent) {
	if len(stored) == 0 || stored[0] != '{' {
		return fields
	}
	values := map[string][]byte{}
	_, err := textvalue.JSONMembers(stored, 0, func(name, value []byte) error {
		values[string(name)] = value
		return nil
	})
	if err != nil { // the server stores more than the scanner accepts, and any field may follow
		return nil
	}
	for name, within := range fields {
		value := values[name]
		if within == nil && (value == nil || value[0] == 'n') {
			rest = rest.With(name, nil)
		} else if within = withoutStored(within, value); within != nil {
			rest = rest.With(name, within)
		}
	}
	return rest
}
