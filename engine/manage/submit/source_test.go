package submit

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/job"
)

// TestTheFileOfAJobIsKeptWithoutItsSecrets: comments and layout stay, secrets do not, wherever they are.
func TestTheFileOfAJobIsKeptWithoutItsSecrets(t *testing.T) {
	t.Parallel()
	const text = `# moves orders; password = "old one"
env { job.name = "orders" } // token=abc
source {
  FakeSource {
    schema { fields { id = bigint, password = string } }
  }
}
sink {
  Jdbc {
    url = "jdbc:mysql://ana:hunter22@db/shop"
    username = root
    password = "correct horse"  # correct horse
    auth = x1
    table = root_orders
  }
}
`
	r := Request{Text: text, Format: "hocon"}
	file, err := job.Parse("job.hocon", []byte(text), job.Options{Raw: true})
	if err != nil {
		t.Fatal(err)
	}
	got := (&Job{Request: r, File: file}).source()
	for _, secret := range []string{"old one", "token=abc", "hunter22", "correct horse", "x1", "username = root"} {
		if strings.Contains(got.Text, secret) {
			t.Errorf("the text shows %q", secret)
		}
	}
	for _, kept := range []string{"# moves orders", "  FakeSource {\n", "id = bigint", "table = root_orders", `password = "******"  # ******`, "@db/shop"} {
		if !strings.Contains(got.Text, kept) {
			t.Errorf("the text lacks %q", kept)
		}
	}
	if strings.Count(got.Text, "\n") != strings.Count(text, "\n") || got.Format != "hocon" || t.Failed() {
		t.Errorf("the text is\n%s", got.Text)
	}
	r = Request{Text: "{}", Format: "json", Filled: true, Source: text, SourceFormat: "hocon"} // as seatunnel.sh sends it
	if again := (&Job{Request: r, File: file}).source(); again != got {
		t.Errorf("the text is %q", again)
	}
}
