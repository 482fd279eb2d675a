package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/migrate"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

var factory = Factory{Migrator: migrate.Migrator{}}

func openSink(t testing.TB, path string, input *record.Schema, text string) (plugin.Sink, error) {
	t.Helper()
	return factory.New(t.Context(), jdbctest.Job(t), input, jdbctest.Options(t, Spec(), path, text))
}

func mustSink(t testing.TB, path string, input *record.Schema, text string) plugin.Sink {
	t.Helper()
	s, err := openSink(t, path, input, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func openSource(t testing.TB, path, text string) (plugin.Source, error) {
	t.Helper()
	return source.New(t.Context(), jdbctest.Job(t), jdbctest.Options(t, source.Spec(), path, text))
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
