//go:build files

package endtoend

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
)

func TestLookInitAndCopyReadS3(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	dir := t.TempDir()
	folder := fmt.Sprintf("/look-%d/", os.Getpid())
	job := filepath.Join(dir, "job.conf")
	text := fmt.Sprintf(`env {}
source { FakeSource { schema { fields { id = int, city = string } }, rows = [{ kind = INSERT, fields = [1, Osaka] }] } }
sink { S3File { bucket = "s3a://%s", fs.s3a.endpoint = %q, path = %q, file_format_type = parquet, data_save_mode = DROP_DATA } }`, e["S3_BUCKET"], e["S3_ENDPOINT"], folder)
	if err := os.WriteFile(job, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	place := "s3://" + e["S3_BUCKET"] + folder
	for _, c := range []struct {
		args  []string
		want  string
		fails bool
	}{
		{[]string{"run", job}, "FINISHED", false},
		{[]string{"look", place}, "Osaka", false},
		{[]string{"init", "S3File", "Console", "--from", place}, "parquet", false},
		{[]string{"copy", place, "-"}, "1,Osaka", false},
		{[]string{"look", place + "missing"}, folder + "missing", true},
	} {
		command := command(t, filepath.Join(dir, "state"), c.args...)
		command.Env = append(command.Env, "AWS_ACCESS_KEY_ID="+e["S3_ACCESS_KEY"], "AWS_SECRET_ACCESS_KEY="+e["S3_SECRET_KEY"], "AWS_ENDPOINT_URL_S3="+e["S3_ENDPOINT"])
		if out, err := command.CombinedOutput(); (err != nil) != c.fails || !strings.Contains(string(out), c.want) {
			t.Errorf("%q: %v, expected %q in:\n%s", c.args, err, c.want, out)
		}
	}
}
