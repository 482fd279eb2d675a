// Package embedding is the Embedding transform, which converts texts to vectors.
package embedding

import (
	"context"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/column"
	"seikan/engine/transform/model"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

var spec = &option.Spec{
	Name:    "Embedding",
	Summary: "Turns texts into vectors with an embedding model.",
	Doc: "Each output is a FLOAT_VECTOR column; null stays null. A request carries `single_vectorized_input_number` texts: raise it where the " +
		"service takes several. If the service refuses a request because of one input, it is retried for each half of the texts, down to single ones; the row of one that is still refused is rejected.",
	Options: append([]option.Option{
		{Key: "vectorization_fields", Main: true, Type: option.Map, Doc: "Name of the vector column = column with the text."},
		{Key: "single_vectorized_input_number", Type: option.Int, Default: int64(1), Min: 1, Max: 2048, Doc: "Texts in one request."},
	}, model.Options(model.Embeddings)...),
	Unsupported: option.Lacks("Amazon Bedrock is not supported", "aws_region"),
	Rules:       append([]option.Rule{option.Required("vectorization_fields")}, model.Rules...),
	Example: `Embedding {
  plugin_input = "books"
  plugin_output = "vectors"
  model_provider = OPENAI
  model = text-embedding-3-small
  api_key = "${OPENAI_API_KEY}"
  vectorization_fields { intro_vector = intro }
}`,
}

type transform struct {
	input  *record.Schema
	layout *column.Layout
	client *model.Client
	places []int // indexes of the text columns, one for each vector column
	texts  []func(arrow.Array, int) string
	size   int // texts per request
}

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	client, err := model.Open(model.Embeddings, opts, job.Log)
	if err != nil {
		return nil, err
	}
	t := &transform{input: input, client: client, size: int(opts.Int("single_vectorized_input_number"))}
	var added []record.Column
	for _, p := range opts.Map("vectorization_fields") {
		if !opts.Tree("vectorization_fields").Get(p.Key).Value.Scalar() {
			return nil, opts.Problem("vectorization_fields", "vector = text", "%s: multimodal embedding is not supported; name a column with text", p.Key)
		}
		i, err := column.Find(input, opts, "vectorization_fields", p.Value)
		if err != nil {
			return nil, err
		}
		t.places = append(t.places, i)
		t.texts = append(t.texts, column.Text(input.Columns[i].Type))
		added = append(added, record.Column{Name: p.Key, Type: record.Of(record.FloatVector)})
	}
	if len(added) == 0 {
		return nil, opts.Problem("vectorization_fields", "vector = text", "no column is named")
	}
	t.layout = column.Put(input, added...)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

// BatchRows implements plugin.SlowTransform.
func (t *transform) BatchRows() int { return t.client.BatchRows(t.size) }

// pendingText is a text and the position for its vector.
type pendingText struct {
	field, row int
	text       string
}

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.Schema(), nil), nil
	}
	var all []pendingText
	vectors := make([][][]float32, len(t.places)) // by field and row; nil for null
	for f, place := range t.places {
		vectors[f] = make([][]float32, in.Rows())
		col := in.Data.Column(place)
		for row := range in.Rows() {
			if !col.IsNull(row) {
				all = append(all, pendingText{f, row, t.texts[f](col, row)})
			}
		}
	}
	rows := column.NewRows(in)
	reject := func(i int, err error) error {
		if w := all[i]; !rows.Dropped(w.row) {
			return rows.Reject(ctx, task, w.row, []byte(w.text),
				advice.Errorf("embedding column %q: %w", advice.Column(t.input.Columns[t.places[w.field]].Name), err))
		}
		return nil
	}
	ask := func(ctx context.Context, from, to int) error { return t.ask(ctx, all[from:to], vectors) }
	if err := t.client.Each(ctx, len(all), t.size, ask, reject); err != nil {
		return nil, model.InTable(t.input, err)
	}
	added := make([]arrow.Array, len(vectors))
	for f, column := range vectors {
		added[f] = list(column)
	}
	return rows.Finish(t.layout.Apply(in, added))
}

// ask requests the vectors for some texts.
func (t *transform) ask(ctx context.Context, part []pendingText, vectors [][][]float32) error {
	texts := make([]string, len(part))
	for i, w := range part {
		texts[i] = w.text
	}
	found, err := t.client.Embed(ctx, texts)
	if err != nil {
		return err
	}
	for i, w := range part {
		vectors[w.field][w.row] = found[i]
	}
	return nil
}

func list(vectors [][]float32) arrow.Array {
	b := array.NewListBuilder(memory.DefaultAllocator, arrow.PrimitiveTypes.Float32)
	defer b.Release()
	values := b.ValueBuilder().(*array.Float32Builder)
	for _, v := range vectors {
		b.Append(v != nil)
		if v != nil {
			values.AppendValues(v, nil)
		}
	}
	return b.NewArray()
}

func (t *transform) Close() error { return t.client.Close() }
