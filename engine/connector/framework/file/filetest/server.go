package filetest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// Open returns the file system of a connector with these options of the connection.
func Open(t testing.TB, c file.Connector, options string) file.System {
	t.Helper()
	v, err := conf.Parse("job.conf", []byte(options), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	spec := option.Spec{Name: c.Name, Options: c.Options}
	opts, problems := spec.Parse(v)
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	s, err := c.Open(t.Context(), job(t), opts)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Make makes a new directory below another one, for the time of the test.
func Make(t testing.TB, s file.System, below string) string {
	t.Helper()
	dir := fmt.Sprintf("%s/%s-%d", strings.TrimSuffix(below, "/"), strings.ReplaceAll(t.Name(), "/", "-"), os.Getpid())
	if err := s.MkdirAll(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.RemoveAll(context.WithoutCancel(t.Context()), dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
