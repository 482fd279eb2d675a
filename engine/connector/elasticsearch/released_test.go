//go:build connectors

package elasticsearch_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/releases"
	_ "seikan/engine/connector/elasticsearch" // registers the source
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// releasedCheckpoints continues a job that was killed while it read two slices of the index sample.
func (s server) releasedCheckpoints(t *testing.T) {
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var documents strings.Builder
	var want []string
	for id := 1; id <= 1000; id++ {
		fmt.Fprintf(&documents, `{"index":{}}`+"\n"+`{"id":%d}`+"\n", id)
		want = append(want, fmt.Sprint("+I|", id))
	}
	slices.Sort(want)
	must(t, s.put("/sample/_bulk?refresh=true", documents.String()))
	block, err := conf.Parse("job.conf", fmt.Appendf(nil, "hosts = [%q], index = sample", s), conf.Options{})
	must(t, err)
	factory, _ := plugin.FindSource("Elasticsearch")
	opts, problems := factory.Spec.Parse(block)
	must(t, problems.Err())

	releases.EachEnumeration(t, "elasticsearch", func(t *testing.T, stored releases.Enumeration) {
		source, err := factory.New(t.Context(), plugin.Job{Parallelism: 2}, opts)
		must(t, err)
		task := plugintest.Task(t, 2)
		enumerator, err := source.Enumerator(t.Context(), task, &stored.State)
		must(t, err)
		defer enumerator.Close()
		found, err := enumerator.Discover(t.Context())
		must(t, err)
		reader, err := source.Reader(t.Context(), task)
		must(t, err)
		defer reader.Close()

		var got []string
		for _, split := range slices.Concat(stored.Splits, found.Splits) {
			must(t, reader.Add(t.Context(), split))
			for done := false; !done; {
				event, err := reader.Poll(t.Context())
				must(t, err)
				if event.Batch != nil {
					got = append(got, plugintest.Rows(event.Batch)...)
					done = event.Batch.To.Done
					event.Batch.Release()
				}
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("the source has read %d rows instead of each of %d documents once", len(got), len(want))
		}
	})
}
