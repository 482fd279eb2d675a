//go:build files

package endtoend

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestFileExamples runs the jobs of examples/files twice. The second run of each must not add rows again.
func TestFileExamples(t *testing.T) {
	t.Parallel()
	data, err := filepath.Abs("../../../packaging/home/examples/data")
	if err != nil {
		t.Fatal(err)
	}
	airports, err := os.ReadFile(filepath.Join(data, "airports.csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows := bytes.Count(airports, []byte("\n")) - 1
	for _, a := range aways {
		name := map[string]string{"S3File": "csv-to-s3.conf", "SftpFile": "sftp-to-parquet.conf"}[a.connector]
		if name == "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, place := a.folder(t), newPlace(t)
			text, err := os.ReadFile(filepath.Join("../../../packaging/home/examples/files", name))
			if err != nil {
				t.Fatal(err)
			}
			job := place.write("job.conf", strings.Replace(string(text), `"/seikan/airports"`, fmt.Sprintf("%q", f.path+"/out"), 1))
			host, port, err := net.SplitHostPort(f.e[a.address])
			if err != nil {
				t.Fatal(err)
			}
			args := []string{"run", job}
			for name, value := range map[string]string{"data": data, "endpoint": "http://" + f.e[a.address], "bucket": "s3a://" + f.e["S3_BUCKET"], "host": host, "port": port,
				"user": f.e["SFTP_USER"], "password": f.e["SFTP_PASSWORD"], "from": f.path + "/in", "to": f.path + "/out"} {
				if strings.Contains(string(text), "${"+name) {
					args = append(args, "-i", name+"="+value)
				}
			}
			if strings.Contains(string(text), "${from}") {
				place.copy("put.conf", fmt.Sprintf("LocalFile { path = %q, file_format_type = binary }", filepath.Join(data, "airports.csv")), strings.Replace(f.sink(f.e[a.address], "in"), "= csv", "= binary", 1))
			}
			for range 2 {
				run := command(t, place.path("state"), args...)
				run.Env = append(run.Env, "S3_ACCESS_KEY="+f.e["S3_ACCESS_KEY"], "S3_SECRET_KEY="+f.e["S3_SECRET_KEY"])
				if e := place.wait(run); e.code != 0 {
					t.Fatal(tail(e.out))
				}
				place.copy("count.conf", strings.Replace(f.at(f.e[a.address], "out", ""), "= csv", "= parquet", 1),
					fmt.Sprintf("Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = %[1]d }, { rule_type = MAX_ROW, rule_value = %[1]d } ] } }", rows))
			}
		})
	}
}
