package file

import (
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

func TestARefusedDirectoryIsShownWithItsBucket(t *testing.T) {
	spec := option.Spec{Options: []option.Option{{Key: "bucket", Type: option.String}}}
	opts, _ := spec.Parse(conf.ObjectOf("bucket", "s3a://lake/"))
	s := sink{connector: Connector{Options: spec.Options}, opts: opts}
	if got := s.shown("/orders"); got != "s3a://lake/orders" {
		t.Error(got)
	}
}
