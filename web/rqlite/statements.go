package rqlite

import (
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
)

// statement is a query with the values of its parameters.
type statement struct {
	sql  string
	args []any
}

// maxBody is the size of a request.
const maxBody = 4 << 20

// statements reads the queries of a request.
func (c *Call) statements() ([]statement, error) {
	if c.Method == http.MethodGet {
		q := c.URL.Query().Get("q")
		if strings.TrimSpace(q) == "" {
			return nil, badRequest("there is no query: send it as q in the address, such as /db/query?q=SELECT%%20*%%20FROM%%20jobs")
		}
		return []statement{{sql: q}}, nil
	}
	body, err := io.ReadAll(http.MaxBytesReader(c.W, c.Body, maxBody))
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return nil, &Failure{http.StatusRequestEntityTooLarge, "the request is larger than 4 MiB"}
	case err != nil:
		return nil, badRequest("read the request: %v", err)
	case strings.HasPrefix(c.Header.Get("Content-Type"), "text/plain"):
		return []statement{{sql: string(body)}}, nil
	}
	return parse(string(body))
}

const wanted = `expected a JSON array of statements, such as ["SELECT * FROM jobs"] or [["SELECT * FROM jobs WHERE job_name = ?", "orders"]]`

// parse reads a JSON array of statements. Each is a text, or an array of a text and the values of its parameters, which are in
// an object if they have names.
func parse(body string) ([]statement, error) {
	var all []any
	d := json.NewDecoder(strings.NewReader(body))
	d.UseNumber()
	if err := d.Decode(&all); err != nil {
		return nil, badRequest("%s: %v", wanted, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, badRequest("%s, and nothing after it", wanted)
	}
	if len(all) == 0 {
		return nil, badRequest("there are no statements: %s", wanted)
	}
	out := make([]statement, len(all))
	for i, one := range all {
		list, ok := one.([]any)
		if !ok {
			list = []any{one}
		}
		if len(list) == 0 {
			return nil, badRequest("statement %d is empty: %s", i+1, wanted)
		}
		if out[i].sql, ok = list[0].(string); !ok {
			return nil, badRequest("statement %d is not a string: %s", i+1, wanted)
		}
		for _, v := range list[1:] {
			if err := out[i].add(v); err != nil {
				return nil, badRequest("statement %d: %v", i+1, err)
			}
		}
	}
	return out, nil
}

// add adds the value of a parameter, or those in an object.
func (s *statement) add(v any) error {
	named, ok := v.(map[string]any)
	if !ok {
		arg, err := value(v)
		s.args = append(s.args, arg)
		return err
	}
	for name, v := range named {
		arg, err := value(v)
		if err != nil {
			return err
		}
		s.args = append(s.args, sql.Named(name, arg))
	}
	return nil
}

var errValue = errors.New("the value of a parameter must be null, true, false, a number, a string, or a blob as an array of bytes")

// value converts the value of a parameter as rqlite does.
func value(v any) (any, error) {
	switch v := v.(type) {
	case nil:
		return nil, nil
	case bool:
		if v {
			return int64(1), nil
		}
		return int64(0), nil
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n, nil
		}
		return v.Float64()
	case string:
		if blob, ok := blobLiteral(v); ok {
			return blob, nil
		}
		return v, nil
	case []any:
		blob := make([]byte, len(v))
		for i, b := range v {
			number, _ := b.(json.Number)
			n, err := number.Int64()
			if err != nil || n < 0 || n > 255 {
				return nil, errValue
			}
			blob[i] = byte(n)
		}
		return blob, nil
	}
	return nil, errValue
}

// blobLiteral returns the bytes of a BLOB literal of SQLite, such as x'0aff'.
func blobLiteral(text string) (blob []byte, ok bool) {
	digits, opened := strings.CutPrefix(strings.ToLower(strings.TrimSpace(text)), "x'")
	digits, closed := strings.CutSuffix(digits, "'")
	if !opened || !closed {
		return nil, false
	}
	blob, err := hex.DecodeString(digits)
	return blob, err == nil
}
