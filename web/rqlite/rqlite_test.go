package rqlite

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/rqlite/rqlite/v8/command/proto"
	rqlite "github.com/rqlite/rqlite/v8/http"
)

var bodies = []string{
	`["SELECT 1"]`, `["SELECT 1", "SELECT 2"]`, `[["SELECT ?", 1]]`, `[["SELECT ?, ?, ?, ?", 1.5, "a", null, true], "SELECT 1"]`,
	`[["SELECT :a", {"a": 5}]]`, `[["SELECT ?", "x'0aFF'"]]`, `[["SELECT ?", [1, 2, 255]]]`, `[["SELECT 1"]]`, `[["SELECT ?", 12345678901234567890]]`,
	``, `[]`, `{}`, `[1]`, `[[]]`, `[[1]]`, `["a"`, `["a",]`, `[["SELECT ?", {"a": {}}]]`, `[["SELECT ?", [256]]]`, `[["SELECT ?", ["a"]]]`, `[["SELECT ?", "x'zz'"]]`,
}

// FuzzStatements compares the parser with rqlite's own.
func FuzzStatements(f *testing.F) {
	for _, b := range bodies {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, body string) {
		got, err := parse(body)
		if failure := (*Failure)(nil); err != nil && (!errors.As(err, &failure) || failure.Status != http.StatusBadRequest) {
			t.Fatalf("%q: %v is no error of the request", body, err)
		}
		want, theirs := rqlite.ParseRequest(strings.NewReader(body))
		if err != nil || theirs != nil {
			if err == nil {
				t.Fatalf("%q: accepted, but rqlite says %v", body, theirs)
			}
			return // rqlite accepts more: it does not read to the end
		}
		for i := range got {
			if theirs := convert(want[i]); got[i].sql != want[i].Sql || !sameArgs(got[i].args, theirs) {
				t.Fatalf("%q: %v, but rqlite reads %v", body, got[i], theirs)
			}
		}
	})
}

func convert(s *proto.Statement) (out []any) {
	for _, p := range s.Parameters {
		var v any
		switch p := p.GetValue().(type) {
		case *proto.Parameter_I:
			v = p.I
		case *proto.Parameter_D:
			v = p.D
		case *proto.Parameter_S:
			v = p.S
		case *proto.Parameter_Y:
			v = p.Y
		case *proto.Parameter_B:
			v = int64(0)
			if p.B {
				v = int64(1)
			}
		}
		if p.Name != "" {
			v = sql.Named(p.Name, v)
		}
		out = append(out, v)
	}
	return out
}

// sameArgs compares values, whose order differs if they have names.
func sameArgs(a, b []any) bool {
	text := func(all []any) map[string]int {
		out := map[string]int{}
		for _, v := range all {
			if n, ok := v.(sql.NamedArg); ok && n.Name == "" { // the same as a value without a name
				v = n.Value
			}
			out[fmt.Sprintf("%T %v", v, v)]++
		}
		return out
	}
	return reflect.DeepEqual(text(a), text(b))
}

func TestIndenterIndentsLikeJSON(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`{}`, `[]`, `{"a":[1,{"b":"x\"[{,:"}],"c":{},"d":[[],[]]}`, `"\\"`, `{"results":[{"columns":["a","b"],"values":[[1,null]]}]}`} {
		var want, got bytes.Buffer
		if err := json.Indent(&want, []byte(text), "", "    "); err != nil {
			t.Fatal(err)
		}
		w := indenter{to: &got}
		for i := range text { // in pieces
			if _, err := w.Write([]byte(text[i : i+1])); err != nil {
				t.Fatal(err)
			}
		}
		if got.String() != want.String() {
			t.Errorf("got %s, want %s", got.String(), want.String())
		}
	}
}
