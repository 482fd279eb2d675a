package cli_test

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/apache/arrow-go/v18/parquet/file"
)

// prices is the job whose state testdata/prices-031d948.tar.gz has, after a savepoint in the release of format 1. Its columns have
// other types in a job that starts now.
const prices = `
env { job.name = "prices", job.mode = "BATCH", checkpoint.interval = 300, read_limit.rows_per_second = ${rate:20} }
source {
  FakeSource {
    plugin_output = "prices", row.num = 100, split.num = 50, int.min = 1, int.max = 9999
    schema { fields { id = bigint, cents = int } }
  }
}
transform {
  Sql {
    plugin_input = "prices", plugin_output = "shown"
    query = "select id, cast(cents as decimal(10,2)) / 100 as price, ceil(cents * 0.19) as tax, trunc(cents, -2) as about, coalesce(cents, 0.5) as sure from prices"
  }
}
sink { LocalFile { plugin_input = "shown", path = %q, tmp_path = %q, file_format_type = parquet } }`

func TestJobsOfFormat1KeepTheirColumnTypes(t *testing.T) {
	b := newBench(t)
	b.unpack("testdata/prices-031d948.tar.gz")
	job := b.file("prices.conf", fmt.Sprintf(prices, filepath.Join(b.dir, "out"), filepath.Join(b.dir, "tmp")))

	p := b.start("run", job, "--restore", id, "-i", "rate=2") // it must not end before the savepoint
	p.waitFor("a file of the restored job", b.published)
	b.run("jobs", "savepoint", id).check(t, 0, []string{"SAVEPOINT_DONE"}, nil)
	p.wait()
	b.run("run", job, "--restore", id, "-i", "rate=100000").check(t, 0, []string{"FINISHED"}, nil)

	old := columnTypes(t, filepath.Join(b.dir, "written.parquet"))
	for _, path := range b.files("out") {
		if now := columnTypes(t, path); now != old {
			t.Errorf("the columns were\n%s\nand are now\n%s", old, now)
		}
	}
	b.run("run", job, "-i", "rate=100000", "--job-id", "5").check(t, 0, []string{"FINISHED"}, nil)
	if now := columnTypes(t, b.files("out")[0]); now == old { // job 5 comes first
		t.Error("a new job has the old types, too")
	}
}

func columnTypes(t *testing.T, path string) string {
	t.Helper()
	f, err := file.OpenParquetFile(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	return f.MetaData().Schema.String()
}

// unpack extracts an archive into the bench's directory.
func (b *bench) unpack(archive string) {
	b.t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		b.t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		b.t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		path := filepath.Join(b.dir, filepath.Clean("/"+h.Name))
		if err == nil && h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, 0o700)
		} else if err == nil {
			var data []byte
			if data, err = io.ReadAll(r); err == nil {
				err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600))
			}
		}
		if err != nil {
			b.t.Fatal(err)
		}
	}
}
