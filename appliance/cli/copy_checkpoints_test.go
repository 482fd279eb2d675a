//go:build files

package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
)

func TestABinaryObjectOutlastsCheckpoints(t *testing.T) {
	b := newBench(t)
	s3 := parts.Env(t, "s3", "S3_BUCKET", "S3_ENDPOINT", "S3_REGION", "S3_ACCESS_KEY", "S3_SECRET_KEY")
	prefix := fmt.Sprintf("/outlasts%d", os.Getpid())
	content := strings.Repeat("0123456789", 30)
	names := []string{"a.bin", "b.bin"}
	for _, name := range names {
		b.put("in/"+name, content)
	}
	job := fmt.Sprintf(`env { checkpoint.interval = 10, read_limit.rows_per_second = 200 }
		source { LocalFile { path = "%s/in", file_format_type = binary, binary_chunk_size = 1 } }
		sink { S3File { bucket = "s3a://%s", path = %q, fs.s3a.endpoint = %q, access_key = %q, secret_key = %q, file_format_type = binary
			fs.s3a.aws.credentials.provider = "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider" } }`,
		b.dir, s3["S3_BUCKET"], prefix, s3["S3_ENDPOINT"], s3["S3_ACCESS_KEY"], s3["S3_SECRET_KEY"])
	b.run("run", b.file("job.conf", job)).check(t, 0, nil, nil)
	for _, name := range names {
		got, err := exec.CommandContext(t.Context(), "curl", "-sSf", "--aws-sigv4", "aws:amz:"+s3["S3_REGION"]+":s3",
			"-u", s3["S3_ACCESS_KEY"]+":"+s3["S3_SECRET_KEY"], "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
			s3["S3_ENDPOINT"]+"/"+s3["S3_BUCKET"]+prefix+"/"+name).CombinedOutput()
		if err != nil || string(got) != content {
			t.Errorf("%s has %q, error %v", name, got, err)
		}
	}
}
