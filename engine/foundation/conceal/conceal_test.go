package conceal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
)

func TestTextKeepsOnlyKnownNames(t *testing.T) {
	known := func(name string) bool { return name == "email" }
	for message, want := range map[string]string{
		`the job's user isn't allowed`:               `the job's user isn't allowed`,
		`column "email": "a@b" is not a valid INT`:   `column "email": [withheld] is not a valid INT`,
		`Duplicate entry 'O'Brien' for key 'k': 1`:   `Duplicate entry [withheld]: 1`,
		`invalid input: "a "secret" b" (22P02)`:      `invalid input: [withheld] (22P02)`,
		`invalid input: "a "secret b" (22P02)`:       `invalid input: [withheld]`,
		`cannot read "cut in the midd…`:              `cannot read [withheld]`,
		`"a" differs from 'cut in the midd…`:         `[withheld]`,
		`value x'736563' is damaged; the job's over`: `value x[withheld]s over`,
	} {
		if got := Text(message, known); got != want {
			t.Errorf("%s became %s, want %s", message, got, want)
		}
	}
}

func TestAConcealedErrorKeepsItsKindButNotItsCause(t *testing.T) {
	err := Error(fmt.Errorf("after %q: %w", "secret", io.EOF), nil)
	if !errors.Is(err, io.EOF) || errors.Unwrap(err) != nil || err.Error() != "after [withheld]: EOF" {
		t.Errorf("got %v", err)
	}
}

func TestLogWithholdsValues(t *testing.T) {
	var out bytes.Buffer
	log := Log(slog.New(slog.NewTextHandler(&out, nil)), nil).With("table", "people")
	log.Info("read", "above", Value("secret"), "error", errors.New(`bad "secret"`))
	if text := out.String(); strings.Contains(text, "secret") || !strings.Contains(text, "table=people above=[withheld]") {
		t.Error(text)
	}
}
