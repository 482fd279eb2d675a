//go:build connectors

package contract

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/lakes"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { Main(m) }

func restarting(s *parts.Server) func() {
	return func() {
		s.Kill()
		s.Start()
	}
}

// fileCase is a file connector whose directory dir is at onDisk on this machine.
func fileCase(block, dir, onDisk string) Case {
	block += fmt.Sprintf("\nfile_format_type = json, path = %q, ", dir+"/@TABLE@")
	return Case{Sink: block + fmt.Sprintf("tmp_path = %q", dir+"/tmp"), Source: block + "@SCHEMA@", SaveModes: true,
		WithoutTarget: "it shares its formats with LocalFile",
		Rows:          func(table string) (string, error) { return Files(filepath.Join(onDisk, table)) }}
}

// storageChecks are those for a remote storage. The others test code that it shares with LocalFile.
var storageChecks = Usually("types", "wrong password", "cut connection")

func TestFilesKeepTheContract(t *testing.T) {
	t.Parallel()
	t.Run("LocalFile", func(t *testing.T) {
		dir := t.TempDir()
		c := fileCase("LocalFile {", dir, dir)
		c.Target = InJSON(c.Rows)
		c.Thorough = true
		Run(t, c)
	})
	t.Run("Parquet", func(t *testing.T) {
		t.Parallel()
		session, err := lakes.Start("")
		if err != nil {
			t.Fatal(err)
		}
		defer session.Close()
		dir := t.TempDir()
		c := fileCase("LocalFile {", dir, dir)
		c.Sink = strings.Replace(c.Sink, "= json", "= parquet", 1)
		c.Source = strings.Replace(c.Source, "= json", "= parquet", 1)
		c.Target = InParquet(session, dir)
		Run(t, c, seeds.Plus([]string{"meaning"}, "limits", "source meaning")...)
	})
	for name, part := range map[string]string{"SftpFile": "SFTP", "FtpFile": "FTP"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := parts.Own(t, strings.ToLower(part))
			e := server.Env
			c := fileCase(name+` { host = "@HOST@", port = @PORT@, password = "@PASSWORD@", user = `+e[part+"_USER"], e["SFTP_DIR"], e["SFTP_FILES"]+e["FTP_ROOT"])
			c.Addr = e[part+"_ADDR"]
			c.Password = e[part+"_PASSWORD"]
			c.Restart = restarting(server)
			Run(t, c, storageChecks...)
		})
	}
	t.Run("S3File", func(t *testing.T) {
		t.Parallel()
		server := parts.Own(t, "s3")
		e := server.Env
		c := fileCase(fmt.Sprintf(`S3File { bucket = "s3a://%s", fs.s3a.endpoint = "http://@ADDR@", access_key = %q, secret_key = "@PASSWORD@"`, e["S3_BUCKET"], e["S3_ACCESS_KEY"]), "", "")
		c.Addr = e["S3_ADDR"]
		c.Password = e["S3_SECRET_KEY"]
		c.Restart = restarting(server)
		get := func(path string) (string, error) {
			return Client("curl", "-fsS", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", e["S3_ACCESS_KEY"]+":"+e["S3_SECRET_KEY"], e["S3_ENDPOINT"]+"/"+e["S3_BUCKET"]+path)
		}
		c.Rows = objectRows(get)
		Run(t, c, storageChecks...)
		for _, block := range []string{`CosFile { region = us-east-1, bucket = "cosn://%s", secret_id = %q, secret_key`, `ObsFile { bucket = "obs://%s", access_key = %q, access_secret`} {
			other := fileCase(fmt.Sprintf(block+` = "@PASSWORD@", endpoint = "http://@ADDR@"`, e["S3_BUCKET"], e["S3_ACCESS_KEY"]), "", "")
			c.Sink, c.Source = other.Sink, other.Source
			Run(t, c, "types", "wrong password") // all but their options is the code of S3File
		}
	})
	t.Run("OssFile", func(t *testing.T) {
		t.Parallel()
		server := parts.Own(t, "oss")
		e := server.Env
		c := fileCase(fmt.Sprintf(`OssFile { bucket = "oss://%s", endpoint = "http://@ADDR@", region = %s, access_key = %q, access_secret = "@PASSWORD@"`, e["OSS_BUCKET"], e["OSS_REGION"], e["OSS_ACCESS_KEY_ID"]), "", "")
		c.Addr = e["OSS_ADDR"]
		c.Password = e["OSS_ACCESS_KEY_SECRET"]
		c.Restart = restarting(server)
		c.Rows = objectRows(func(path string) (string, error) {
			now := time.Now().UTC().Format(http.TimeFormat)
			mac := hmac.New(sha1.New, []byte(c.Password))
			path = "/" + e["OSS_BUCKET"] + "/" + strings.TrimPrefix(path, "/")
			resource, _, _ := strings.Cut(path, "?")
			fmt.Fprintf(mac, "GET\n\n\n%s\n%s", now, resource)
			return Client("curl", "-fsS", "-H", "Date: "+now, "-H", "Authorization: OSS "+e["OSS_ACCESS_KEY_ID"]+":"+base64.StdEncoding.EncodeToString(mac.Sum(nil)), e["OSS_ENDPOINT"]+path)
		})
		Run(t, c, storageChecks...)
	})
	t.Run("HdfsFile", func(t *testing.T) {
		t.Parallel()
		e := parts.Env(t, "hdfs", "HDFS_ADDR", "HDFS_USER", "WEBHDFS_URL") // storage/hdfs tests restarts
		home := "/user/" + e["HDFS_USER"]
		c := fileCase(`HdfsFile { fs.defaultFS = "hdfs://@ADDR@", remote_user = `+e["HDFS_USER"], "hdfs://@ADDR@"+home, "")
		get := func(path, op string) (string, error) {
			return Client("curl", "-sSL", e["WEBHDFS_URL"]+home+"/"+path+"?user.name=root&op="+op)
		}
		c.Addr, c.Rows = e["HDFS_ADDR"], func(table string) (rows string, _ error) {
			listing, err := get(table, "LISTSTATUS")
			for _, name := range regexp.MustCompile(`T_\w+\.json`).FindAllString(listing, -1) {
				text, unread := get(table+"/"+name, "OPEN")
				rows, err = rows+text, cmp.Or(err, unread)
			}
			return rows, err
		}
		Run(t, c, storageChecks...)
	})
}

func TestFileFormatsAreReadWithTheirMeaning(t *testing.T) {
	t.Parallel()
	seeds.Variation(t)
	for format, options := range map[string]string{"avro": "", "orc": "", "csv": "@SCHEMA@", "text": "@SCHEMA@",
		"excel": "skip_header_row_number = 1, @SCHEMA@", "xml": "xml_row_tag = RECORD, @SCHEMA@"} {
		t.Run(format, func(t *testing.T) {
			block := `LocalFile { path = "@TABLE@", file_format_type = ` + format + "\n"
			if format == "xml" {
				block += "xml_use_attr_format = false\n"
			}
			Run(t, Case{Sink: block + "tmp_path = tmp", Source: block + options}, "source meaning")
		})
	}
}

func TestASinkWithTypesCannotOmitTheirCheck(t *testing.T) {
	t.Parallel()
	c := fileCase("LocalFile {", "out", "")
	c.WithoutTarget = ""
	if err := Check(t, c, "meaning"); err == nil || !strings.Contains(err.Error(), "the case needs Target") {
		t.Errorf("got %v", err)
	}
}

// objectRows returns the Rows of a bucket that get sends requests to.
func objectRows(get func(path string) (string, error)) func(string) (string, error) {
	return func(table string) (rows string, _ error) {
		listing, err := get("?prefix=" + table + "%2F")
		for _, key := range regexp.MustCompile(`<Key>([^<]*/[^._/<][^/<]*\.json)<`).FindAllStringSubmatch(listing, -1) {
			text, unread := get("/" + key[1])
			rows, err = rows+text, cmp.Or(err, unread)
		}
		return rows, err
	}
}
