package job

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// testSpecs describes a plugin X for each section, and env.
func testSpecs(kind, name string) *option.Spec {
	if kind == "env" {
		return &option.Spec{Options: []option.Option{{Key: "job.name"}, {Key: "dirty.sink", Type: option.Map}}}
	}
	if name != "X" {
		return nil
	}
	return &option.Spec{Name: "X", Kind: kind, Options: []option.Option{
		{Key: "text"}, {Key: "path", Path: true}, {Key: "list", Type: option.List}, {Key: "any", Type: option.Any},
		{Key: "file", Placeholders: []string{"now", "k*"}}, {Key: "code", Excluded: true, Placeholders: []string{option.AnyPlaceholder}},
		{Key: "key", Sensitive: true}, {Key: "password"},
		{Key: "block", Type: option.Object, Fields: []option.Option{{Key: "text"}}},
	}}
}

func checked(variables map[string]string) Options {
	env := map[string]string{"HOME": "/home/me", "now": "wrong"}
	return Options{Variables: variables, Specs: testSpecs, Getenv: func(name string) (string, bool) {
		v, ok := env[name]
		return v, ok
	}}
}

func TestVariables(t *testing.T) {
	t.Parallel()
	given := map[string]string{"day": "2024", "env": "prod", "empty": "", "list": "[Ulm,Bad Tölz]", "commas": "id,name", "odd": `${day} "\`}
	for _, c := range []struct{ option, want string }{
		{`text = "a${day}b${day}"`, `"a2024b2024"`},
		{`text = ${day}`, `"2024"`},
		{`text = a/${env}`, `"a/prod"`},
		{`text = "${ day }"`, `"2024"`},
		{`text = Ulm${empty}`, `"Ulm"`},
		{`text = "Ulm${empty}"`, `"Ulm"`},
		{`text = "${empty:x}"`, `"x"`},
		{`text = "${odd}"`, `"${day} \"\\"`},
		{`text = ${odd}`, `"${day} \"\\"`},
		{`text = "${nope:${day}}"`, `"2024"`},
		{`text = ${nope:${day}}`, `"2024"`},
		{`text = "${nope:$}{day}"`, `"${day}"`},
		{`text = "${HOME}/x"`, `"/home/me/x"`},
		{`text = ${HOME}/x`, `"/home/me/x"`},
		{`text = "${HOME:/x}"`, `"/x"`},
		{`text = "a"${?nope}`, `"a"`},
		{`text = """{"a": ${"a":1}, ${' || x || '}}"""`, `"{\"a\": ${\"a\":1}, ${' || x || '}}"`},
		{`list = [${list}]`, `["Ulm","Bad Tölz"]`},
		{`list = ["${list}"]`, `["Ulm","Bad Tölz"]`},
		{`list = [${commas}]`, `["id","name"]`},
		{`list = ["${commas}"]`, `["id,name"]`},
		{`any = [${list}]`, `["[Ulm,Bad Tölz]"]`},
		{`file = "${now}_${k0}_${day}"`, `"${now}_${k0}_2024"`},
		{`file = ${now}`, `"${now}"`},
		{`text = "${table_name}"`, `"${table_name}"`},
		{`list = ["${primary_key}"]`, `["${primary_key}"]`},
		{`unknown = "${nope}"`, `"${nope}"`},
		{`code = "(?<now>.) ${now}"`, `"(?<now>.) ${now}"`},
	} {
		f, err := Parse("j.conf", []byte("env{}\nsource{X{}}\nsink{X{"+c.option+"}}"), checked(given))
		if err != nil {
			t.Errorf("%s: %v", c.option, err)
			continue
		}
		if got := string(conf.JSON(f.Sink[0].Fields[1].Value)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.option, got, c.want)
		}
		for _, w := range f.Warnings {
			if !strings.Contains(w.Message, "is not used") {
				t.Errorf("%s: %v", c.option, w)
			}
		}
	}
}

func TestEveryVariableHasAValueOrIsReported(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, want string }{
		{"env{}\nsource{X{}}\nsink{X{ path = \"/é/${day}\" }}", `j.conf:3:20: variable "day" has no value`},
		{"env{}\nsource{X{ text = \"\"\"a\n b ${day}\"\"\" }}\nsink{X{}}", `j.conf:3:4: variable "day" has no value`},
		{"env{ job.name = ${day} }\nsource{X{}}\nsink{X{}}", `j.conf:1:17: variable "day" has no value`},
		{"env{}\nsource{X{ any { a = [ { b = \"${day}\" }, 1 ] } }}\nsink{X{}}", `variable "day"`},
		{"env{ dirty.sink { X { file = \"${now}\", text = \"${table_name}${day}\" } } }\nsource{X{}}\nsink{X{}}", `j.conf:1:61: variable "day" has no value`},
		{"env{}\nsource{X{ text = \"${table_name}\" }}\nsink{X{}}", "j.conf:2:19: ${table_name} has no value here"},
		{"env{}\nsource{X{}}\nsink{X{ block { text = \"${table_name}\" } }}", "${table_name} has no value here"},
		{"env{}\nsource{X{}}\nsink{X{ text = \"${now}\", file = \"${uuid}\" }}", "variable \"uuid\" has no value"},
	} {
		opts := checked(map[string]string{"dya": "1"})
		_, err := Parse("j.conf", []byte(c.text), opts)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.text, err)
		}
		opts.Restore = true
		if f, err := Parse("j.conf", []byte(c.text), opts); err != nil || !strings.Contains(f.Warnings.Error(), c.want) {
			t.Errorf("%s, restored: %v", c.text, err)
		}
	}
}

func TestWarningsAboutVariables(t *testing.T) {
	t.Parallel()
	f := mustParse(t, "j.conf", "env{}\nsource{X{ text = \"${day:1}\" }}\nsink{X{ code = \"${name}\" }}", checked(map[string]string{"dya": "1", "region": "x"}))
	for _, want := range []string{
		`j.conf:3:17: variable "name" has no value (this stays as text)`,
		"-i dya is not used: the job file has no ${dya} (did you mean day?)",
		"-i region is not used: the job file has no ${region} (it has day, name)",
	} {
		if !strings.Contains(f.Warnings.Error(), want) {
			t.Errorf("%q is missing in\n%v", want, f.Warnings)
		}
	}
	if len(f.Warnings) != 3 {
		t.Error(f.Warnings)
	}
}

func TestValuesThatCannotBeMeant(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ option, want string }{
		{`text = ';'`, "the value of text is in single quotes"},
		{`text = '#'`, "the value of text is in single quotes"},
		{`text = “a b”`, "the value of text is in typographic quotes"},
		{`text = '${empty}/out'`, "the value of text is in single quotes"},
		{`list = ['a']`, "the value of list is in single quotes"},
		{`text = ","`, ""}, {`text = '`, ""}, {`text = "'"`, ""}, {`text = "';'"`, ""}, {`text = x = 'a'`, "unexpected"},
		{`text = "'${empty}'"`, ""}, {`code = it's`, ""},
		{`path = /data//out`, "a comment follows the value of path"}, {`path = ${empty:x}#1`, "a comment follows the value of path"}, {`path = /data //out`, ""}, {`path = "/data"//out`, ""},
		{`path = "/data";`, "the semicolon becomes part of the value of path"}, {`text = "a";`, "the semicolon"}, {`text = "a;"`, ""}, {`text = a;`, ""},
		{`any { 'id' = int }`, "the name 'id' has quotes"}, {`any { "'id'" = int }`, ""}, {`any { id = 'int' }`, "the value of any.id is in single quotes"},
		{"any { \"id\u200b\" = int }", `the name "id\u200b" contains`},
		{`path = "'/data'"`, "is in quotes twice"}, {`path = "\"/data\""`, "is in quotes twice"},
		{`path = " /data"`, "begins or ends with a space"}, {"path = \"/data\u00a0\"", "begins or ends with a space"}, {`path = "/data /"`, "begins or ends with a space"}, {`path = "/my data/x"`, ""},
		{`path = "~/out"`, "begins with ~"}, {`path = "/data/~x"`, ""},
		{`path = "C:\new"`, "contains a tab or line break"}, {`path = "C:/new"`, "is a Windows path"},
		{`path = "/data/$day"`, "contains a variable of a shell"}, {`path = "/data/{{ ds }}"`, "contains a variable of a shell"}, {`path = "/data/c$/100%"`, ""},
		{"path = \"/data\u200b/x\"", "3:22: the value of path contains the invisible character U+200B"},
		{`path = "/data/${empty}"`, `variable "empty" is empty`}, {`path = "/data/${empty}/x"`, `variable "empty" is empty`},
		{`path = "/data/${empty"`, `"${" is not closed`}, {`path = "/data/x${empty}"`, ""}, {`path = "/data/${empty:}"`, ""},
	} {
		f, err := Parse("j.conf", []byte("env{}\nsource{X{}}\nsink{X{ "+c.option+"\n}}"), checked(map[string]string{"empty": ""}))
		problems := f.Warnings
		problems.AddErr(conf.Pos{}, err)
		got := ""
		for _, p := range problems {
			if !strings.Contains(p.Message, "is not used") {
				got += p.Error() + "\n"
			}
		}
		if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%s: %s", c.option, got)
		}
	}
}

func TestEnvironmentVariablesAsInConfigurationFiles(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"${env:HOME}": "/home/me", "${env:dev}": "dev"} {
		f := mustParse(t, "j.conf", "env{}\nsource{X{}}\nsink{X{ text = \""+text+"\" }}", checked(map[string]string{}))
		if got := f.Sink[0].Get("text").Value.Text; got != want {
			t.Errorf("%s: %s", text, got)
		}
	}
}

func FuzzVariables(f *testing.F) {
	f.Add("a=1,b=[x,y]", "text = ${a}")
	f.Add(`"a=1"`, "path = '${a:${b}}'")
	f.Add("a=,", "list = [${a}]")
	f.Add(`a="`, "code = \"\"\"(?<x>\n${x}${\"\"\"")
	f.Add("é=ü", "any { “x” = \"\u200b\" }")
	f.Fuzz(func(t *testing.T, argument, options string) {
		given, _ := ParseVariables([]string{argument})
		file, err := Parse("j.conf", []byte("env{}\nsource{X{}}\nsink{X{ "+options+"\n}}"), checked(given))
		problems := file.Warnings
		problems.AddErr(conf.Pos{}, err)
		for _, p := range problems {
			if p.Message == "" || (p.Pos.Line > 0 && (p.Pos.Col < 1 || p.Pos.EndCol < p.Pos.Col)) {
				t.Errorf("unplaced problem %+v", p)
			}
		}
		if err := conf.Render(&strings.Builder{}, problems, file.TextOf, false); err != nil {
			t.Fatal(err)
		}
	})
}

// TestLargeTextsTakeLinearTime would not end within the time limit of a test if any of these took quadratic time.
func TestLargeTextsTakeLinearTime(t *testing.T) {
	t.Parallel()
	const n = 200_000
	for name, text := range map[string]string{
		"nested defaults":   `text = "` + strings.Repeat("${a:", n) + strings.Repeat("}", n) + `"`,
		"open references":   `path = "` + strings.Repeat("${", n) + `"`,
		"one closing brace": `text = "` + strings.Repeat("${", n) + `}"`,
		"groups":            `code = "` + strings.Repeat("${a}", n) + `"`,
		"one line":          "any = [" + strings.Repeat("é,ab,'x',", n) + "]",
		"long keys":         `any { "` + strings.Repeat("k", n) + `" { ` + strings.Repeat("a=x,", 10) + "} }",
	} {
		if _, err := Parse("j.conf", []byte("env{}\nsource{X{}}\nsink{X{ "+text+"\n}}"), checked(map[string]string{})); err != nil && strings.Count(err.Error(), "\n") > 3 {
			t.Errorf("%s: %d problems", name, strings.Count(err.Error(), "\n"))
		}
	}
}
