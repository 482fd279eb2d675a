package model

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
)

// Each splits n items into requests of at most size items and calls ask for each range [from, to), several at a time.
// After a Refusal, it calls ask for each half of the range, down to single items; those that are still refused go to
// reject, one at a time. Another error, or one of reject, cancels the other calls.
func (c *Client) Each(ctx context.Context, n, size int, ask func(ctx context.Context, from, to int) error, reject func(i int, err error) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(c.concurrency)
	var rejecting sync.Mutex
	var halve func(from, to int) error
	halve = func(from, to int) error {
		err := ask(ctx, from, to)
		if _, ok := errors.AsType[Refusal](err); !ok {
			return err
		}
		if to-from > 1 {
			middle := (from + to) / 2
			if err := halve(from, middle); err != nil {
				return err
			}
			return halve(middle, to)
		}
		rejecting.Lock()
		defer rejecting.Unlock()
		return reject(from, err)
	}
	for from := 0; from < n; from += size {
		group.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return halve(from, min(from+size, n))
		})
	}
	return group.Wait()
}

// BatchRows returns how many rows are best requested with one Each: several requests for each that may be in progress, so
// that a slow one does not hold up the others, and few, because a restart repeats them. Vectors cost little.
func (c *Client) BatchRows(size int) int {
	if c.task == Embeddings {
		return 16 * c.concurrency * size
	}
	return 4 * c.concurrency * size
}

// Answer requests the completion for a prompt and an input, and returns its text. several says that the input has more
// than one item.
func (c *Client) Answer(ctx context.Context, prompt, input string, several bool) (string, error) {
	body, err := c.chatBody(prompt, input)
	if err != nil {
		return "", err
	}
	answer, err := c.post(ctx, body, several)
	if err != nil {
		return "", err
	}
	if c.parse != nil {
		found, err := c.parse.Find(answer)
		if err != nil {
			return "", retry.Permanent(fmt.Errorf("looking for custom_response_parse in the response of %s: %w: %s", c, err, c.excerpt(answer)))
		}
		return firstText(found), nil
	}
	var found struct {
		Choices []struct {
			Message struct {
				Content content `json:"content"`
				Refusal string  `json:"refusal"`
			} `json:"message"`
			Reason string `json:"finish_reason"`
		} `json:"choices"`
	}
	if err := json.Unmarshal(answer, &found); err != nil || len(found.Choices) == 0 {
		return "", retry.Permanent(fmt.Errorf("the response of %s has no choices[0].message.content: %s", c, c.excerpt(answer)))
	}
	choice := found.Choices[0]
	if choice.Message.Content == "" {
		return "", Refuse(fmt.Errorf("the response of %s is empty: %s", c, cmp.Or(choice.Message.Refusal, "finish_reason "+choice.Reason)))
	}
	return string(choice.Message.Content), nil
}

// content is the text of a message. Reasoning models of Mistral give a list of parts, of which thoughts are left out.
type content string

// UnmarshalJSON implements json.Unmarshaler.
func (c *content) UnmarshalJSON(raw []byte) error {
	if raw[0] != '[' {
		return json.Unmarshal(raw, (*string)(c))
	}
	var parts []struct{ Type, Text string }
	if err := json.Unmarshal(raw, &parts); err != nil {
		return err
	}
	for _, p := range parts {
		if p.Type == "text" {
			*c += content(p.Text)
		}
	}
	return nil
}

func (c *Client) chatBody(prompt, input string) ([]byte, error) {
	if c.body != nil {
		return c.customBody(prompt, []string{input})
	}
	type message struct {
		Role    string `json:"role"`
		Content string `json:"content"`
	}
	return encode(map[string]any{"model": c.model, "messages": []message{{"system", prompt}, {"user", input}}})
}

// firstText returns the value of a JSON string, or of the only string in a list. Any other value is returned as
// written.
func firstText(raw []byte) string {
	var one string
	if json.Unmarshal(raw, &one) == nil {
		return one
	}
	var list []string
	if json.Unmarshal(raw, &list) == nil && len(list) == 1 {
		return list[0]
	}
	return string(raw)
}

// Embed returns a vector for each input.
func (c *Client) Embed(ctx context.Context, inputs []string) ([][]float32, error) {
	var body []byte
	var err error
	switch {
	case c.body != nil:
		body, err = c.customBody("", inputs)
	case c.provider == qianfan: // the URL contains the model
		body, err = encode(map[string]any{"input": inputs})
	case c.dimension > 0:
		body, err = encode(map[string]any{"model": c.model, "input": inputs, "dimensions": c.dimension})
	default:
		body, err = encode(map[string]any{"model": c.model, "input": inputs})
	}
	if err != nil {
		return nil, err
	}
	answer, err := c.post(ctx, body, len(inputs) > 1)
	if err != nil {
		return nil, err
	}
	vectors, err := c.vectors(answer, len(inputs))
	if err != nil && len(inputs) > 1 { // some services take one text at a time
		return nil, Refuse(fmt.Errorf("the response of %s: %w: %s", c, err, c.excerpt(answer)))
	}
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("the response of %s: %w: %s", c, err, c.excerpt(answer)))
	}
	for _, v := range vectors {
		if c.dimension > 0 && len(v) != c.dimension {
			return nil, retry.Permanent(fmt.Errorf("%s returns vectors of length %d, but dimension is %d; change or remove that option",
				c, len(v), c.dimension))
		}
	}
	return vectors, nil
}

func (c *Client) vectors(answer []byte, n int) ([][]float32, error) {
	if c.parse != nil {
		found, err := c.parse.Find(answer)
		if err != nil {
			return nil, fmt.Errorf("looking for custom_response_parse: %w", err)
		}
		var out [][]float32
		if err := json.Unmarshal(found, &out); err != nil {
			var one []float32
			if json.Unmarshal(found, &one) != nil {
				return nil, fmt.Errorf("custom_response_parse did not find a list of vectors: %w", err)
			}
			out = [][]float32{one}
		}
		if len(out) != n {
			return nil, fmt.Errorf("it has %d vectors for %d inputs", len(out), n)
		}
		return out, nil
	}
	var found struct {
		Data []struct {
			Index     int       `json:"index"`
			Embedding []float32 `json:"embedding"`
		} `json:"data"`
	}
	if err := json.Unmarshal(answer, &found); err != nil {
		return nil, fmt.Errorf("it has no data[].embedding: %w", err)
	}
	if len(found.Data) != n {
		return nil, fmt.Errorf("it has %d vectors for %d inputs", len(found.Data), n)
	}
	out := make([][]float32, n)
	for _, d := range found.Data {
		if d.Index < 0 || d.Index >= n || out[d.Index] != nil || d.Embedding == nil {
			return nil, fmt.Errorf("its data[].index are not 0 to %d, each with an embedding", n-1)
		}
		out[d.Index] = d.Embedding
	}
	return out, nil
}

// customBody fills in the request body from the job file.
func (c *Client) customBody(prompt string, inputs []string) ([]byte, error) {
	return encode(c.fill(c.body, prompt, inputs))
}

func (c *Client) fill(v *conf.Node, prompt string, inputs []string) any {
	switch v.Kind {
	case conf.Object:
		out := make(map[string]any, len(v.Fields))
		for _, f := range v.Fields {
			out[f.Key] = c.fill(f.Value, prompt, inputs)
		}
		return out
	case conf.List:
		if len(v.Items) == 1 && v.Items[0].Text == "${input}" {
			return inputs
		}
		out := make([]any, len(v.Items))
		for i, item := range v.Items {
			out[i] = c.fill(item, prompt, inputs)
		}
		return out
	case conf.String:
		if v.Text == "${input}" && len(inputs) > 1 {
			return inputs
		}
		return strings.NewReplacer("${model}", c.model, "${prompt}", prompt, "${input}", strings.Join(inputs, "\n")).Replace(v.Text)
	}
	return json.RawMessage(conf.JSON(v))
}

func encode(body any) ([]byte, error) {
	out, err := json.Marshal(body)
	if err != nil {
		return nil, fmt.Errorf("writing the request: %w", err)
	}
	return out, nil
}
