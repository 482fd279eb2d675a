package submit

import (
	"strings"
	"testing"

	_ "seikan/engine/connector/jdbc"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

func parsed(t *testing.T, text string) *job.File {
	t.Helper()
	file, err := job.Parse("job.hocon", []byte(text), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEditedJobsKeepTheirSecrets(t *testing.T) {
	t.Parallel()
	before := parsed(t, `env {}
source { Jdbc { url = "jdbc:x://me:pw@h/d", password = one }
 Http { headers { token = two }, urls = [ "http://a:b@c/" ] } }
sink { Jdbc { password = three }
 Jdbc { password = four } }`)
	edited := parsed(t, `env {}
source { Http { headers { token = "******" }, urls = [ "http://******@c/" ] }
 Jdbc { url = "jdbc:x://me:******@h/d", password = "******", query = new } }
sink { Console {}
 Jdbc { password = "******" }
 Jdbc { password = changed } }`)
	if problems := Unmask(edited, before); len(problems) > 0 {
		t.Fatal(problems)
	}
	got := string(conf.JSON(edited.Plain()))
	for _, want := range []string{`"token":"two"`, `"urls":["http://a:b@c/"]`, `"url":"jdbc:x://me:pw@h/d"`, `"password":"one"`, `"password":"three"`, `"password":"changed"`} {
		if !strings.Contains(got, want) {
			t.Errorf("%s is missing in %s", want, got)
		}
	}
	lost := parsed(t, "env {}\nsource { FakeSource {} }\nsink {\n  Kafka { password = \"******\" }\n  Jdbc { url = \"jdbc:y://******@other/d\" }\n}")
	problems := Unmask(lost, before)
	if len(problems) != 2 || problems[0].Pos.Line != 4 || !strings.Contains(problems[0].Error(), `"password"`) {
		t.Errorf("problems: %v", problems)
	}
}

func TestSecretsStayWithTheirSystem(t *testing.T) {
	t.Parallel()
	before := parsed(t, `env { dirty.sink { Jdbc { url = "jdbc:a:1", password = lost } } }
source { FakeSource {} }
sink { Jdbc { url = "jdbc:a:1", password = one }
 Jdbc { url = "jdbc:b:2?user=x&password=two", password = two, driver = d, properties { a = 1, password = three } } }`)
	const second = `Jdbc { url = "jdbc:b:2?user=x&password=******", password = "******", driver = d, properties { a = 1, password = "******" }, table = changed }`
	for _, c := range []struct{ name, sink, want, problem string }{
		{"the first was removed", second, `"url":"jdbc:b:2?user=x&password=two","password":"two","driver":"d","properties":{"a":1,"password":"three"}`, ""},
		{"another address", `Jdbc { url = "jdbc:c:3", password = "******" }`, "", `"password" must be entered again, because "url" was changed`},
		{"another user", `Jdbc { url = "jdbc:a:1", user = root, password = "******" }`, "", `because "user" was changed`},
		{"no address", `Jdbc { password = "******" }`, "", `because "url" was changed`},
		{"another property", `Jdbc { url = "jdbc:a:1", password = x }, ` + strings.Replace(second, "a = 1", "a = 2", 1), "", `because "properties" was changed`},
		{"another host", `Jdbc { url = "jdbc:a:1", password = x }, ` + strings.Replace(second, "jdbc:b:2", "jdbc:b:3", 1), "", `"url" was changed, so its hidden part must be entered again`},
	} {
		edited := parsed(t, "env { dirty.sink { Jdbc { url = \"jdbc:a:1\", password = \"******\" } } }\nsource { FakeSource {} }\nsink { "+c.sink+" }")
		problems := Unmask(edited, before)
		got := string(conf.JSON(edited.Plain()))
		if (c.problem == "" && (len(problems) > 0 || !strings.Contains(got, c.want))) || (c.problem != "" && (len(problems) == 0 || !strings.Contains(problems.Error(), c.problem) || problems[0].Pos.Line != 3)) {
			t.Errorf("%s: %v, %s", c.name, problems, got)
		}
		if !strings.Contains(got, `"password":"lost"`) {
			t.Errorf("the password of dirty.sink is not in %s", got)
		}
		for _, secret := range []string{"one", "two", "three"} {
			if c.problem != "" && strings.Contains(got, secret) {
				t.Errorf("%s: %q is in %s", c.name, secret, got)
			}
		}
	}
}

func TestShownFilesCanBeSubmittedAgain(t *testing.T) {
	t.Parallel()
	const text = `env {}
transform { Sql { query = "select 'M username=\"me\" password=\"s3cret\";' " "from t" } }
source { Jdbc { url = "jdbc:x://me:s3@c#ret@h/d?user=me&sslpassword=s3cret", properties { sslpassword = s3cret } } }
sink { Jdbc { url = "jdbc:x://h;username=me;password=s3cret;a=b", query = "call f('M required password=\"s3cret\";')" } }`
	before := parsed(t, text)
	kept := (&Job{Request: Request{Text: text, Format: "hocon"}, File: before}).source().Text
	for _, shown := range []string{kept, Shown(before)} {
		edited := parsed(t, shown)
		if problems := Unmask(edited, before); strings.Contains(shown, "s3") || len(problems) > 0 || string(conf.JSON(edited.Root)) != string(conf.JSON(before.Root)) {
			t.Errorf("%s\nbecame %s: %v", shown, conf.JSON(edited.Root), problems)
		}
	}
}
