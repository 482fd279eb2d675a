// Package fieldencrypt is the FieldEncrypt transform, which encrypts and decrypts columns.
package fieldencrypt

import (
	"context"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{
		Spec:    spec,
		Defines: change.Masks,
		New:     open,
	})
}

const (
	aesGCM  = "AES_GCM"
	aesCBC  = "AES_CBC"
	encrypt = "ENCRYPT"
	decrypt = "DECRYPT"
)

var spec = &option.Spec{
	Name:    "FieldEncrypt",
	Summary: "Encrypts or decrypts columns with AES.",
	Doc: "An encrypted column is a STRING in Base64. With AES_GCM it has a random nonce of 12 bytes, the encrypted UTF-8 text and the tag of 16 bytes; with AES_CBC " +
		"a random initialization vector of 16 bytes and the encrypted text with PKCS #7 padding. Null stays null.\n\n" +
		"Equal values are encrypted differently, so an encrypted column cannot identify rows: primary keys and other keys with one are dropped from the table. " +
		"Columns of types other than STRING are encrypted as text, and are STRING after decryption, too; the `Sql` transform converts them back with CAST.\n\n" +
		"A value that was not encrypted with this key is rejected. AES_CBC does not always notice that, nor that a value was changed; AES_GCM does. Use a new key after " +
		"4 billion values.",
	Options: []option.Option{
		{Key: "fields", Main: true, Type: option.List, Doc: "Columns to encrypt or decrypt."},
		{Key: "key", Group: option.Connection, Main: true, Type: option.String, Sensitive: true, Defines: change.Masks,
			Doc: "Key in Base64, with or without `base64:` before it: 16, 24 or 32 bytes, as `openssl rand -base64 32` prints them.", Example: "AAAAAAAAAAAAAAAAAAAAAA=="},
		{Key: "algorithm", Main: true, Type: option.Enum, Choices: []string{aesGCM, aesCBC}, Default: aesGCM, Doc: "AES_GCM also detects changed texts."},
		{Key: "mode", Main: true, Type: option.Enum, Choices: []string{encrypt, decrypt}, Default: encrypt, Doc: "Whether to encrypt or decrypt."},
	},
	Rules: []option.Rule{option.Required("fields", "key")},
	Example: `FieldEncrypt {
  plugin_input = "fake"
  plugin_output = "encrypted"
  fields = [name, phone]
  key = "${aes_key}"
}`,
}

type transform struct {
	layout  *column.Layout
	fields  []int
	texts   []func(arrow.Array, int) string
	codec   codec
	decrypt bool
}

func open(_ context.Context, _ plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	key, err := parseKey(opts.String("key"))
	if err != nil {
		return nil, opts.Problem("key", "16, 24 or 32 bytes in Base64", "%v", err)
	}
	t := &transform{decrypt: opts.String("mode") == decrypt}
	if t.codec, err = newCodec(opts.String("algorithm"), key); err != nil {
		return nil, opts.Problem("key", "an AES key", "%v", err)
	}
	var changed []record.Column
	for _, name := range opts.List("fields") {
		i, err := column.Find(input, opts, "fields", name)
		if err != nil {
			return nil, err
		}
		c := input.Columns[i]
		switch {
		case slices.Contains(t.fields, i):
			return nil, opts.Problem("fields", "each column once", "column %q is listed twice", name)
		case t.decrypt && c.Type.Kind != record.String:
			return nil, opts.Problem("fields", "STRING columns", "column %q of type %s holds no encrypted text", name, c.Type)
		case c.Type.Kind > record.TimestampTZ || c.Type.Kind == record.Bytes || c.Type.Kind == record.Null:
			return nil, opts.Problem("fields", "columns with text, numbers, dates or times", "column %q of type %s cannot be encrypted", name, c.Type)
		}
		t.fields = append(t.fields, i)
		t.texts = append(t.texts, column.Text(c.Type))
		changed = append(changed, record.Column{Name: name, Type: record.Of(record.String), NotNull: c.NotNull, Comment: c.Comment})
	}
	if len(changed) == 0 {
		return nil, opts.Problem("fields", "at least one column", "the list is empty")
	}
	if !t.decrypt {
		input = withoutKeys(input, opts.List("fields"))
	}
	t.layout = column.Put(input, changed...)
	return t, nil
}

// withoutKeys returns a table without the keys that contain one of the columns.
func withoutKeys(table *record.Schema, columns []string) *record.Schema {
	out := *table
	if out.PrimaryKey != nil && slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(out.PrimaryKey.Columns, c) }) {
		out.PrimaryKey = nil
	}
	out.Constraints = slices.DeleteFunc(slices.Clone(out.Constraints), func(k record.ConstraintKey) bool {
		return slices.ContainsFunc(k.Columns, func(c record.KeyColumn) bool { return slices.Contains(columns, c.Name) })
	})
	return &out
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	var c converter = &opener{codec: t.codec}
	if !t.decrypt {
		c = newSealer(t.codec, in.Rows()*len(t.fields))
	}
	var out, text []byte
	return t.layout.Compute(ctx, in, func(row int, rows *column.Rows, added []array.Builder) error {
		for i, field := range t.fields {
			b, col := added[i].(*array.StringBuilder), in.Data.Column(field)
			if col.IsNull(row) || rows.Dropped(row) {
				b.AppendNull()
				continue
			}
			text = append(text[:0], t.texts[i](col, row)...)
			var err error
			if out, err = c.append(out[:0], text); err == nil {
				b.BinaryBuilder.Append(out)
				continue
			}
			b.AppendNull()
			err = advice.Errorf("decrypting column %q: %w", advice.Column(in.Schema.Columns[field].Name), err)
			if err := rows.Reject(ctx, task, row, text, err); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t *transform) Close() error { return nil }
