package copycmd

import (
	"bytes"
	"testing"

	_ "seikan/engine/connector/localfile" // declares the defaults of a copy
	"seikan/engine/jobfile/job"
)

func TestACopyResumesWithTheOptionsThatAReleaseAdded(t *testing.T) {
	t.Parallel()
	definition := func(env, sink string) []byte {
		text := "env { " + env + " }\nsource { Jdbc { table_path = t } }\nsink { LocalFile { " + sink + " } }"
		file, err := job.Parse("copy.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return copyDefinition(file)
	}
	released := definition("", "path = out")
	if !bytes.Equal(released, definition("types = native", `path = out, rounding = ALLOW, tmp_path = "out/.seikan-tmp"`)) {
		t.Error("a copy that release 0.2.0 began does not resume")
	}
	if !bytes.Equal(released, definition("", "path = out, copy_definition = true, binary_copy_headers = true")) {
		t.Error("a copy that release 0.5.0 began does not resume")
	}
	explicit := definition("types = native", "compress_codec = snappy, file_format_type = parquet")
	if !bytes.Equal(explicit, definition("defaults = copy", "file_format_type = parquet")) {
		t.Error("a copy does not resume the run of its printed job")
	}
	if !bytes.Equal(definition("", "write_mode = replace"), definition("", "write_mode = auto")) {
		t.Error("a copy into Elasticsearch that release 0.5.0 began does not resume")
	}
	if bytes.Equal(released, definition("", "path = other")) {
		t.Error("a copy resumes with another target")
	}
}
