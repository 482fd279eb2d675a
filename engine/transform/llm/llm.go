// Package llm is the LLM transform, which adds a language model's answer to each row.
package llm

import (
	"context"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/column"
	"seikan/engine/transform/model"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: open})
}

var spec = &option.Spec{
	Name:    "LLM",
	Summary: "Asks a language model about each row and adds its answer as a column.",
	Doc: "Up to `process_batch_size` rows are sent in one request: the prompt and the instruction to return a JSON array of answers as system message, the rows as " +
		"a JSON array of objects as user message. If the model gives the wrong number of answers, or if the service refuses the request because of a row, the request is retried for each half of the rows, down to single ones. " +
		"A row that is still refused, or whose answer is not a value of `output_data_type`, is rejected.\n\n" +
		"The model's answers are not deterministic: rows that are read again after a failure may be answered differently.",
	Options: append([]option.Option{
		{Key: "prompt", Main: true, Type: option.String, Placeholders: []string{option.AnyPlaceholder}, Doc: "What to do with a row."},
		{Key: "inference_columns", Main: true, Type: option.List, Doc: "Columns the model sees; all of them when not given."},
		{Key: "output_column_name", Main: true, Type: option.String, Default: "llm_output", Doc: "Name of the column; one that exists is overwritten."},
		{Key: "output_data_type", Main: true, Type: option.Enum, Choices: []string{"STRING", "INT", "BIGINT", "DOUBLE", "BOOLEAN"}, Default: "STRING", Doc: "Type of the answers."},
		{Key: "strict_boolean_output", OnlyWith: "output_data_type = BOOLEAN", Type: option.Bool, Default: false, Since: "0.5.0", OnceIgnored: true,
			Doc: "Rejects a row unless its answer is `true` or `false`, in any case. Otherwise, answers such as `yes`, `1` and null are accepted too."},
	}, model.Options(model.Chat)...),
	Rules: append([]option.Rule{option.Required("prompt")}, model.Rules...),
	Example: `LLM {
  plugin_input = "people"
  plugin_output = "answers"
  model_provider = OPENAI
  model = gpt-4o-mini
  api_key = "${OPENAI_API_KEY}"
  prompt = "From which country does the name come?"
}`,
}

type transform struct {
	input  *record.Schema
	layout *column.Layout
	client *model.Client
	prompt string
	places []int // indexes of the columns that the model sees
	output record.Column
	size   int  // rows per request
	strict bool // an answer must be true or false
}

func open(_ context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Transform, error) {
	client, err := model.Open(model.Chat, opts, job.Log)
	if err != nil {
		return nil, err
	}
	typ, err := record.ParseType(opts.String("output_data_type"))
	if err != nil {
		return nil, opts.Problem("output_data_type", "a type", "%v", err)
	}
	t := &transform{
		input: input, client: client, size: int(opts.Int("process_batch_size")),
		output: record.Column{Name: opts.String("output_column_name"), Type: typ},
	}
	t.strict = typ.Kind == record.Boolean && opts.Bool("strict_boolean_output")
	t.prompt = opts.String("prompt") + "\n\nThe input is a JSON array of rows. Answer with one JSON array and nothing else: it has exactly one element for each row, in the same order, each of type " +
		strings.ToLower(typ.String()) + ", or null if there is no answer."
	names := opts.List("inference_columns")
	if len(names) == 0 {
		names = input.Names()
	}
	for _, name := range names {
		i, err := column.Find(input, opts, "inference_columns", name)
		if err != nil {
			return nil, err
		}
		t.places = append(t.places, i)
	}
	t.layout = column.Put(input, t.output)
	return t, nil
}

func (t *transform) Schema() *record.Schema { return t.layout.Schema() }

// CopiedFrom implements plugin.ColumnCopier.
func (t *transform) CopiedFrom(column int) int { return t.layout.CopiedFrom(column) }

// BatchRows implements plugin.SlowTransform.
func (t *transform) BatchRows() int { return t.client.BatchRows(t.size) }

func (t *transform) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.Schema(), nil), nil
	}
	rows := column.NewRows(in)
	reject := func(i int, err error) error {
		return rows.Reject(ctx, task, i, t.rows(in, i, i+1), advice.Errorf("computing column %q: %w", advice.Column(t.output.Name), err))
	}
	answers := make([][]byte, in.Rows()) // as JSON; nil for rejected rows
	ask := func(ctx context.Context, from, to int) error { return t.ask(ctx, in, from, to, answers) }
	if err := t.client.Each(ctx, in.Rows(), t.size, ask, reject); err != nil {
		return nil, model.InTable(t.input, err)
	}
	b := array.NewBuilder(memory.DefaultAllocator, t.output.Type.Arrow())
	defer b.Release()
	read := textvalue.JSONAppender(t.output.Type, textvalue.Options{})
	for i, answer := range answers {
		var err error
		switch {
		case answer == nil:
			b.AppendNull()
		case t.strict && !isTrueOrFalse(answer):
			b.AppendNull()
			err = advice.Errorf("the answer %s is neither true nor false; change the prompt, or remove strict_boolean_output",
				advice.Value(excerpt(string(answer))))
		default:
			err = read(b, spelled(answer, t.output.Type))
		}
		if err != nil {
			if err := reject(i, err); err != nil {
				return nil, model.InTable(t.input, err)
			}
		}
	}
	return rows.Finish(t.layout.Apply(in, []arrow.Array{b.NewArray()}))
}

// ask requests the answers for rows [from, to).
func (t *transform) ask(ctx context.Context, in *record.Batch, from, to int, answers [][]byte) error {
	text, err := t.client.Answer(ctx, t.prompt, string(t.rows(in, from, to)), to-from > 1)
	if err != nil {
		return err
	}
	found, err := elements(text, to-from)
	if err != nil {
		return model.Refuse(err)
	}
	copy(answers[from:], found)
	return nil
}

// rows returns rows [from, to) as a JSON array of objects.
func (t *transform) rows(in *record.Batch, from, to int) []byte {
	out := []byte{'['}
	for row := from; row < to; row++ {
		if row > from {
			out = append(out, ',')
		}
		out = append(out, '{')
		for i, place := range t.places {
			if i > 0 {
				out = append(out, ',')
			}
			c := t.input.Columns[place]
			out = append(textvalue.AppendJSONString(out, c.Name), ':')
			out = textvalue.AppendJSON(out, c.Type, in.Data.Column(place), row)
		}
		out = append(out, '}')
	}
	return append(out, ']')
}

func (t *transform) Close() error { return t.client.Close() }
