package api

import (
	"fmt"
	"strings"
	"testing"

	"seikan/web/rest/resttest"
)

func TestPlaceholdersAreNotUsedAsSecrets(t *testing.T) {
	t.Parallel()
	text := func(options string) string {
		return fmt.Sprintf("env {}\nsource { FakeSource { schema { fields { id = int } } } }\nsink { Jdbc { generate_sink_sql = true\n%s } }", options)
	}
	const url = `url = "jdbc:sqlite::memory:", `
	b := &editing{alone: alone{jobs: resttest.New(t).Jobs()}, file: text(url + `password = "correct horse"`)}
	for _, c := range []struct{ options, basedOn, rejected string }{
		{url + `password = "******"`, "", "password"},
		{url + `username = "******"`, "", "username"},
		{url + `properties { password = "******" }`, "", "password"},
		{`url = "jdbc:sqlite::memory:?password=******"`, "", "url"},
		{url + `password = "******(re-enter)"`, "", "password"},
		{url + `password = "******(re-enter)"`, "7", "password"},
		{url + `password = "******"`, "7", ""},
		{url + `custom_sql = "update t set card = '******'"`, "", ""},
		{url + `table = t # password = "******(re-enter)"` + "\n", "", ""},
	} {
		file := JobFile{Format: "hocon", BasedOn: c.basedOn, Text: text(c.options)}
		b.submitted = nil
		status, answer := ask(t, b, SubmitJob, NewJob{JobFile: file})
		if c.rejected == "" {
			if status != 200 {
				t.Errorf("%s: %d %s", c.options, status, answer)
			}
			continue
		}
		want := fmt.Sprintf("Line 4: option %q has a placeholder in place of a secret", c.rejected)
		if status != 422 || answer != want || b.submitted != nil {
			t.Errorf("submit %s: %d %s, want %s", c.options, status, answer, want)
		}
		if _, answer := ask(t, b, TestConnection, ConnectionTest{JobFile: file, Kind: "sink"}); answer != want {
			t.Errorf("connect with %s: %s, want %s", c.options, answer, want)
		}
		if _, answer := ask(t, b, CheckJobFile, file); strings.Count(answer, "CFG-057") != 1 {
			t.Errorf("check %s: %s", c.options, answer)
		}
	}
}
