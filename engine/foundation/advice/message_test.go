package advice

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/secret"
)

func TestTheDefaultTextIsThatOfErrorf(t *testing.T) {
	for format, args := range map[string][]any{
		"100%% of %.3q in %-4s: %w": {Value([]byte("a%sdef")), Table("t"), io.EOF},
		"%*d, %v":                   {3, Value(7), nil},
		"%[2]s %[1]s":               {"a", Column("b")},
		"%w and %w":                 {Server(io.EOF), errors.Join(New("a %d", 1), errors.New("5%"))},
	} {
		got, want := New(format, args...), fmt.Errorf(format, args...)
		if got.Error() != want.Error() || errors.Is(got, io.EOF) != errors.Is(want, io.EOF) {
			t.Errorf("got %q, want %q", got, want)
		}
		if text := "job: " + want.Error(); Pack(got).In(text).Error() != text {
			t.Errorf("%s does not give %q", Pack(got), text)
		}
	}
}

func TestViewersSeeNoRows(t *testing.T) {
	const nothing = "a row cannot be processed; the details are withheld"
	typed := Errorf("column %s: %q: %s", Column("n"), Value("planted"), Server("bad planted"))
	for _, c := range []struct {
		err  error
		want string
	}{
		{Add(typed, "%s", Set("null_format", Value("planted"))), "column n: [withheld]: [withheld]; set null_format = [withheld]"},
		{fmt.Errorf("key planted: %w", typed), "column n: " + nothing},
		{Errorf("%s: %w", Table("t"), AboutRows(errors.New("planted"))), "table t: " + nothing},
		{conceal.Error(typed, nil), nothing},
		{Errorf("%s", Value(strings.Repeat("planted", longestPacked))), nothing},
		{fmt.Errorf("connect: %w", Server(`no user "a"`)), `connect: no user "a"`},
	} {
		got := Pack(c.err).In(c.err.Error()).WithoutRows()
		if got.Error() != c.want || strings.Contains(string(Pack(got)), "planted") {
			t.Errorf("got %q as %s, want %q", got, Pack(got), c.want)
		}
	}
}

func TestPartsHaveNothingThatTheTextConceals(t *testing.T) {
	for _, err := range []error{
		Errorf("open %q", Place("mysql://app:planted@db/shop")),
		Errorf("open mysql://app:%s@db/shop", Plain("planted")),
		fmt.Errorf("read: %w", conceal.Error(Errorf("%q is wrong", Value("planted")), nil)),
	} {
		text := secret.Conceal(err.Error())
		if packed := Pack(err); strings.Contains(string(packed), "planted") || packed.In(text).Error() != text {
			t.Errorf("%q is packed as %s", text, packed)
		}
	}
}

func TestAnExcerptKeepsItsTypes(t *testing.T) {
	m := New("5%% of %s: %w; retry", Table("t"), Errorf("%q is bad", Value("XYZ")))
	whole := m.Error()
	for to := range len(whole) + 1 {
		for from := range to {
			got := m.Excerpt(whole[from:to])
			if got.Error() != whole[from:to] || strings.ContainsAny(got.WithoutRows().Error(), "XYZ") {
				t.Errorf("%q became %q and %q", whole[from:to], got, got.WithoutRows())
			}
		}
	}
	if got := m.Excerpt(`"XYZ" is bad`).WithoutRows().Error(); got != "[withheld] is bad" {
		t.Error(got)
	}
}
