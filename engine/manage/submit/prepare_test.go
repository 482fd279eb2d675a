package submit

import (
	"errors"
	"strings"
	"testing"

	_ "seikan/engine/connector/console"
	_ "seikan/engine/connector/fakesource"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

// If a plain password such as test1234 is also valid base64, decoding it twice would not cause an error.
const encrypted = `{"env": {"shade.identifier": "base64"}, "source": [{"plugin_name": "FakeSource", "schema": {"fields": {"n": "int"}}}],
	"sink": [{"plugin_name": "Console", "password": "dGVzdDEyMzQ="}]}`

// TestEncryptedOptionsAreDecodedOnce follows a secret from the text through a client and the stored record to the
// plan.
func TestEncryptedOptionsAreDecodedOnce(t *testing.T) {
	t.Parallel()
	password := func(f *job.File) string { return f.Sink[0].Get("password").Value.Text }
	file, err := job.Parse("job.json", []byte(encrypted), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sent := func(root *conf.Node) Request {
		return Request{Text: string(conf.JSON(root)), Format: "json", Filled: true}
	}
	for name, r := range map[string]Request{"REST": {Text: encrypted, Format: "json"}, "command line": sent(file.Plain()),
		"command line of an early version": {Text: string(conf.JSON(file.Root)), Format: "json", Decoded: true}} {
		j, err := Parse(r)
		if err != nil || password(j.File) != "test1234" {
			t.Fatalf("%s: %v", name, err)
		}
		sealer, err := job.NewSealer([]byte("key"))
		if err != nil {
			t.Fatal(err)
		}
		row, err := j.Row("node", func(root *conf.Node) (*conf.Node, error) {
			return sealer.Seal(root, func(_, key string) bool { return key == "password" })
		})
		if err != nil || strings.Contains(row.Text, "test1234") || !strings.Contains(row.Text, job.Sealed) {
			t.Fatalf("%s: recorded as %s (%v)", name, row.Text, err)
		}
		planned, err := ParseStored(state.Job{ID: "1", Text: row.Text, TextFormat: row.TextFormat}, sealer.Open)
		if err != nil || password(planned) != "test1234" {
			t.Errorf("%s: the plan has the password %q (%v)", name, password(planned), err)
		}
	}
}

func TestAnInvalidJobIsRefusedWithItsPlace(t *testing.T) {
	t.Parallel()
	_, err := Parse(Request{Text: strings.Replace(encrypted, "Console", "Consol", 1), Format: "json"})
	var problems conf.Diagnostics
	if !errors.Is(err, ErrInvalid) || !errors.As(err, &problems) || problems[0].Pos.Line != 2 {
		t.Errorf("error %v", err)
	}
}

func TestVariablesOfSubmittedJobs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value   string
		request Request
		want    string // of the option; "" means an error
	}{
		{"${day}", Request{}, ""},
		{"${day:1}", Request{}, "1"},
		{"${table_name}", Request{}, "${table_name}"},
		{"${day}", Request{Filled: true}, "${day}"},
		{"${day}", Request{Restore: true}, "${day}"},
	} {
		c.request.Text = strings.Replace(encrypted, "dGVzdDEyMzQ=", c.value, 1)
		c.request.Format = "json"
		c.request.Text = strings.Replace(strings.Replace(c.request.Text, "base64", "default", 1), `"password"`, `"log.print.data"`, 1)
		j, err := Parse(c.request)
		switch {
		case c.want == "" && (err == nil || !strings.Contains(err.Error(), `variable "day" has no value`)):
			t.Errorf("%s: %v", c.value, err)
		case c.want != "" && err != nil && !strings.Contains(err.Error(), "must be true or false, not \""+c.want):
			t.Errorf("%s: %v", c.value, err)
		case c.want != "" && err == nil && j.File.Sink[0].Get("log.print.data").Value.Text != c.want:
			t.Errorf("%s: %s", c.value, j.Request.Text)
		}
	}
}
