package plugintest

import (
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
)

// Connect tests the connection of a source or sink, whose block may be unfinished.
func Connect(t *testing.T, kind, name, block, search string, guard pathguard.Paths) (plugin.Connection, error) {
	t.Helper()
	v, err := conf.Parse("job.conf", []byte(block), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var connect plugin.ConnectFunc
	if f, ok := plugin.FindSource(name); ok && kind == "source" {
		connect = f.Connect
	}
	if f, ok := plugin.FindSink(name); ok && kind == "sink" {
		connect = f.Connect
	}
	if connect == nil {
		t.Fatalf("the %s %s has no connection to test", kind, name)
	}
	opts, problems := plugin.FindSpec(kind, name).ForConnection().Parse(v)
	if err := problems.Err(); err != nil {
		return plugin.Connection{}, err
	}
	return connect(t.Context(), plugin.Job{Services: plugin.Services{Guard: guard}}, opts, search)
}
