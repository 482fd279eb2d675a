package expr

import (
	"context"
	"errors"
	"strings"
	"testing"

	"seikan/engine/transform/expr/syntax"
)

func FuzzExpr(f *testing.F) {
	for i, text := range goldenExpressions(f) {
		if i%7 == 0 {
			f.Add(text)
		}
	}
	b := sample(f)
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 200 || strings.Contains(strings.ToUpper(text), "REGEXP") { // matches of regular expressions may take up to their time limit
			return
		}
		e, err := syntax.ParseExpr(text)
		if err != nil {
			return
		}
		for _, mode := range []Mode{ZETA, ANSI} {
			p, err := Compile(e, b.Schema, mode)
			if err != nil {
				continue
			}
			a, err := p.Eval(context.Background(), b)
			var bad RowErrors
			if err != nil && !errors.As(err, &bad) {
				t.Fatal(err)
			}
			if a.Len() != b.Rows() {
				t.Fatalf("%d values", a.Len())
			}
			_ = a.ValueStr(0)
		}
	})
}
