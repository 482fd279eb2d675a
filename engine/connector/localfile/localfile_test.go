package localfile

import (
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

func TestReferenceExamples(t *testing.T) {
	t.Parallel()
	source, ok := plugin.FindSource("LocalFile")
	sink, ok2 := plugin.FindSink("localfile")
	if !ok || !ok2 {
		t.Fatal("LocalFile is not registered")
	}
	for _, spec := range []*option.Spec{source.Spec, sink.Spec} {
		v, err := conf.Parse("example", []byte(spec.Example), conf.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if _, problems := spec.Parse(v.Get("LocalFile").Value); len(problems) > 0 {
			t.Errorf("%s: %v", spec.Kind, problems)
		}
	}
}

func TestSourceAndSinkStayOnOneNode(t *testing.T) {
	t.Parallel()
	f, _ := plugin.FindSink("LocalFile")
	if f.Guarantee(nil) != plugin.TwoPhaseCommit || !f.Committer || !f.MultiTable {
		t.Errorf("%+v", f)
	}
	if connector.NodeBound == "" {
		t.Error("the files of one node are taken for shared ones")
	}
}
