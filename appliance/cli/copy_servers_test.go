//go:build files

package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
)

func TestCopyToFileServersAndBack(t *testing.T) {
	for _, c := range []struct{ part, plugin, url, env string }{
		{"s3", "S3File", "s3://$S3_BUCKET", "AWS_ACCESS_KEY_ID=$S3_ACCESS_KEY AWS_SECRET_ACCESS_KEY=$S3_SECRET_KEY AWS_REGION=$S3_REGION AWS_ENDPOINT_URL=$S3_ENDPOINT"},
		{"oss", "OssFile", "oss://$OSS_BUCKET", "OSS_ACCESS_KEY_ID=$OSS_ACCESS_KEY_ID OSS_ACCESS_KEY_SECRET=$OSS_ACCESS_KEY_SECRET OSS_ENDPOINT=$OSS_ENDPOINT OSS_REGION=$OSS_REGION"},
		{"sftp", "SftpFile", "sftp://$SFTP_USER@$SFTP_ADDR$SFTP_DIR", "SFTP_PASSWORD=$SFTP_PASSWORD"},
		{"ftp", "FtpFile", "ftp://$FTP_USER:$FTP_PASSWORD@$FTP_ADDR/~", ""},
		{"hdfs", "HdfsFile", "hdfs://$HDFS_SUPERUSER@$HDFS_ADDR/tmp", ""},
	} {
		t.Run(c.part, func(t *testing.T) {
			b := newBench(t)
			expand := func(text string) string {
				return os.Expand(text, func(name string) string { return parts.Env(t, c.part, name)[name] })
			}
			env := strings.Fields(expand(c.env))
			at := fmt.Sprintf("%s/copy%d", expand(c.url), os.Getpid())
			run := func(args ...string) result {
				command := testbed.Command(t, b.state, args...)
				command.Env = append(command.Env, env...)
				return b.finish(command)
			}
			in := b.file("in.csv", twoCities)
			run("copy", b.file("old.csv", "id\n9\n"), at+".parquet").check(t, 0, nil, nil)
			run("copy", in, at+".parquet").check(t, 2, nil, []string{"--replace"})
			run("copy", in, at+".parquet", "--replace").check(t, 0, nil, nil)
			for range 2 {
				run("copy", at+".parquet", at+"/", "--replace").check(t, 0, nil, nil)
			}
			if r := run("copy", at+"/*.csv", "-"); r.out != twoCities {
				t.Errorf("%+v", r)
			}
			run("run", b.file("job.conf", run("init", c.plugin, "Console", "--from", at+"/").out)).check(t, 0, []string{"2, Nara"}, nil)
		})
	}
}
