//go:build files

package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/blobs"
	"seikan/appliance/testbed/parts"
)

func TestCopyToFileServersAndBack(t *testing.T) {
	const azure = "AZURE_STORAGE_ACCOUNT=$AZURITE_ACCOUNT AZURE_STORAGE_KEY=$AZURITE_KEY AZURE_STORAGE_SERVICE_ENDPOINT=$AZURITE_ENDPOINT"
	google := "GS_ACCESS_KEY_ID=" + blobs.AccessID + " GS_SECRET_ACCESS_KEY=" + blobs.HMACSecret
	for _, c := range []struct{ part, plugin, url, env string }{
		{"s3", "S3File", "s3://$S3_BUCKET", "AWS_ACCESS_KEY_ID=$S3_ACCESS_KEY AWS_SECRET_ACCESS_KEY=$S3_SECRET_KEY AWS_REGION=$S3_REGION AWS_ENDPOINT_URL=$S3_ENDPOINT"},
		{"s3", "GcsFile", "gs://$S3_BUCKET/google", google + " STORAGE_EMULATOR_HOST=" + blobs.SharedGoogle(t).URL},
		{"azurite", "ADLSFile", "az://$AZURITE_CONTAINER", azure},
		{"azurite", "ADLSFile", "abfss://$AZURITE_CONTAINER@$AZURITE_ACCOUNT.dfs.invalid/abfss", azure},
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

func TestP17ABucketProvesByItsFilesThatItIsTheSameTarget(t *testing.T) {
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	d := newSecondDay(t, "")
	run := func(endpoint string, id int) string {
		d.sink = fmt.Sprintf(`S3File { bucket = "s3a://%s", fs.s3a.endpoint = %q, access_key = %q, secret_key = %q
			path = "/respelled%d", file_format_type = json }`, e["S3_BUCKET"], endpoint, e["S3_ACCESS_KEY"], e["S3_SECRET_KEY"], os.Getpid())
		d.loadFiles("", "")
		d.file(fmt.Sprintf("in/%d.csv", id), fmt.Sprintf("%d,1\n", id))
		return d.output(0, "run", "j.conf")
	}
	other := strings.Replace(e["S3_ENDPOINT"], "127.0.0.1", "localhost", 1)
	for id, endpoint := range []string{e["S3_ENDPOINT"], other, other, e["S3_ENDPOINT"]} {
		if output := run(endpoint, id); !strings.Contains(output, "1 row written to 1 table, no known differences") {
			t.Errorf("run %d does not continue silently:\n%s", id, output)
		}
	}

	d.file("empty.conf", fmt.Sprintf("env {}\nsource { FakeSource { schema { fields { id = int } } } }\nsink { %s }",
		strings.Replace(d.sink, "json }", "json, data_save_mode = DROP_DATA }", 1)))
	d.output(0, "run", "empty.conf")
	if output := run(other, 9); !strings.Contains(output, "out_of_sync") {
		t.Errorf("a bucket without the job's files is taken for the same:\n%s", output)
	}
}
