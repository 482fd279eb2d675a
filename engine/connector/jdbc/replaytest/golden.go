package replaytest

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/record"
)

// Golden collects the results of a test, and compares them with testdata/TEST.golden at its end.
type Golden struct{ text strings.Builder }

// NewGolden returns the only Golden of a test.
func NewGolden(t *testing.T) *Golden {
	g, file := new(Golden), fileOf(t, ".golden")
	t.Cleanup(func() {
		if _, err := os.Stat(file); os.IsNotExist(err) && g.text.Len() == 0 {
			return
		}
		if updating() {
			write(t, file, g.text.String())
			return
		}
		text, err := os.ReadFile(file)
		must(t, err)
		got, want := strings.Split(g.text.String()+"(the end)", "\n"), strings.Split(string(text)+"(the end)", "\n")
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				t.Fatalf("a result differs from %s:%d; to see all differences, run with -update\ngot  %s\nwant %s", file, i+1, got[i], want[i])
			}
		}
	})
	return g
}

// Check returns the function that adds the results of a call under a label, as in g.Check("type of %s", name)(typeOf(name)).
// Nil errors at the end, and fields that have their zero values, are left out.
func (g *Golden) Check(format string, args ...any) func(results ...any) {
	return func(results ...any) {
		for len(results) > 0 && results[len(results)-1] == nil {
			results = results[:len(results)-1]
		}
		texts := []string{"ok"}
		for i, result := range results {
			texts = append(texts[:i], show(reflect.ValueOf(result)))
		}
		g.text.WriteString(random.ReplaceAllString(fmt.Sprintf(format, args...)+": "+strings.Join(texts, ", ")+"\n", randomMark))
	}
}

func show(v reflect.Value) string {
	isReference := v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface
	if !v.IsValid() || (isReference && v.IsNil()) {
		return "nil"
	}
	if text, ok := ownText(v); ok {
		return text
	}
	var parts []string
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return show(v.Elem())
	case reflect.String:
		return quote(v.String())
	case reflect.Func:
		return "func"
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, show(v.Index(i)))
		}
		return "[" + layOut(parts) + "]"
	case reflect.Map:
		for key, value := range v.Seq2() {
			parts = append(parts, show(key)+"="+show(value))
		}
		slices.Sort(parts)
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && !value.IsZero() {
				parts = append(parts, field.Name+"="+show(value))
			}
		}
	default:
		return fmt.Sprint(v)
	}
	return "{" + layOut(parts) + "}"
}

func ownText(v reflect.Value) (string, bool) {
	switch x := v.Interface().(type) {
	case []byte:
		return fmt.Sprintf("x'%x'", x), true
	case time.Time:
		return x.UTC().Format(time.RFC3339Nano), true
	case error:
		return "error " + quote(x.Error()), true
	case record.Type:
		if x.Kind.Temporal() && x.Scale > 0 {
			return fmt.Sprintf("%s(%d)", record.Of(x.Kind).Text(), x.Scale), true
		}
		return x.Text(), true
	case fmt.Stringer:
		return x.String(), true
	}
	return "", false
}

// layOut gives each part a line, unless they are short.
func layOut(parts []string) string {
	if line := strings.Join(parts, " "); len(parts) == 1 || len(line) <= max(200, 20*len(parts)) {
		return line
	}
	return strings.ReplaceAll("\n"+strings.Join(parts, "\n"), "\n", "\n  ")
}
