package job

import (
	"io/fs"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestSecretsFromTheEnvironmentAndFiles(t *testing.T) {
	t.Parallel()
	env := map[string]string{"DB_PASSWORD": `p"a ss$`, "EMPTY": ""}
	local := checked(map[string]string{})
	local.Getenv = func(name string) (string, bool) {
		v, ok := env[name]
		return v, ok
	}
	local.ReadFile = func(path string) ([]byte, error) {
		switch path {
		case "/run/db", "jobs/db":
			return []byte("from file\r\n"), nil
		case "/run/empty":
			return []byte("\n"), nil
		}
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}
	named := local
	named.Variables = map[string]string{"env": "prod"}
	remote := checked(map[string]string{})
	remote.Getenv = nil
	for _, c := range []struct {
		opts         Options
		option, want string
	}{
		{local, `key = "${env:DB_PASSWORD}"`, `"p\"a ss$"`},
		{local, `key = ${env:DB_PASSWORD}`, `"p\"a ss$"`},
		{local, `password = "x${env:DB_PASSWORD}"`, `"xp\"a ss$"`},
		{local, `key = "${file:/run/db}"`, `"from file"`},
		{local, `key = ${file:db}`, `"from file"`},
		{local, `key = "${env:NO_SUCH}"`, `3:16: option "key" has no value: the environment variable NO_SUCH is not set`},
		{local, `key = ${env:NO_SUCH}`, `the environment variable NO_SUCH is not set`},
		{local, `password = "${env:EMPTY}"`, `the environment variable EMPTY is empty`},
		{local, `key = "${file:/nope}"`, `the file /nope cannot be read: file does not exist`},
		{local, `key = "${file:/run/empty}"`, `the file /run/empty is empty`},
		{remote, `key = "${env:DB_PASSWORD}"`, `DB_PASSWORD is only read at the command line`},
		{remote, `key = "${file:/run/db}"`, `/run/db is only read at the command line`},
		{named, `key = "${env:dev}"`, `"prod"`},         // a variable named env
		{local, `text = "${file:a.csv}"`, `"a.csv"`},    // a variable named file
		{local, `text = "${env:dev}"`, `"dev"`},         // a variable named env
		{local, `text = "${env:DB_HOST}"`, `"DB_HOST"`}, // with a warning
	} {
		f, err := Parse("jobs/j.conf", []byte("env{}\nsource{X{}}\nsink{X{ "+c.option+"\n}}"), c.opts)
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			got = string(conf.JSON(f.Sink[0].Fields[len(f.Sink[0].Fields)-1].Value))
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.option, got, c.want)
		}
		if warned := err == nil && strings.Contains(f.Warnings.Error(), "DB_HOST"); warned != strings.Contains(c.option, "DB_HOST") {
			t.Errorf("%s: warnings %v", c.option, f.Warnings)
		}
	}
}
