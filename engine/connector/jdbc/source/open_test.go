package source

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func openSource(t testing.TB, path, text string) (plugin.Source, error) {
	t.Helper()
	return New(t.Context(), jdbctest.Job(t), jdbctest.Options(t, Spec(), path, text))
}

func mustSource(t testing.TB, path, text string) plugin.Source {
	t.Helper()
	s, err := openSource(t, path, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func read(t testing.TB, path, text string) []string {
	t.Helper()
	s := mustSource(t, path, text)
	out, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), jdbctest.SplitsOf(t, s)...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
