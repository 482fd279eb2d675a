package job

import (
	"testing"
)

func TestExcerptsMaskSecrets(t *testing.T) {
	t.Parallel()
	f := mustParse(t, "j.conf", `env { }
source { Jdbc { url = u, password = "pä ss", m { TOKEN = [one, "two"] }, key = "${k}", key2 = "${k:x}", n = 1 } }
sink { Console { password = plain, note = """a
b""" } }`, Options{Variables: map[string]string{"k": "secret"}})
	got := string(f.Excerpts(func(_, key string) bool { return key == "key" || key == "key2" || key == "note" })("j.conf"))
	want := `env { }
source { Jdbc { url = u, password = "*****", m { TOKEN = [***, "***"] }, key = "${k}", key2 = "******", n = 1 } }
sink { Console { password = *****, note = """*
b""" } }`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if broken, err := Parse("j.conf", []byte("env {"), Options{}); err == nil || string(broken.Excerpts(nil)("j.conf")) != "env {" {
		t.Errorf("a file with a syntax error: %v", err)
	}
	if f.Excerpts(nil)("other.conf") != nil {
		t.Error("an unknown file has a text")
	}
}
