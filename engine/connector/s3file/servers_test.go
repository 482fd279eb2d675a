//go:build connectors

package s3file

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
)

func TestMain(m *testing.M) { contract.Main(m) }

func TestAnAccountLimitedToOnePrefix(t *testing.T) {
	e := parts.Own(t, "s3").Env
	s := contract.NewShell(t)
	rows := contract.Numbered(1, 3)
	curl := func(service, path string, args ...string) string {
		out, err := contract.Client("curl", append(args, "-fsS", "--aws-sigv4", "aws:amz:us-east-1:"+service, "-u", e["S3_ACCESS_KEY"]+":"+e["S3_SECRET_KEY"], e["S3_ENDPOINT"]+"/"+path)...)
		s.Must(err)
		return out
	}
	for prefix, c := range map[string]struct{ listed, actions, options string }{
		"archive": {"archive/*", "", ""},
		"named":   {"named/*", "", "custom_filename = true, is_enable_transaction = false, file_name_expression = daily"},
		"direct":  {"direct/*", "", "publish_mode = direct"},
		"team":    {"*", `, "s3:DeleteObject", "s3:AbortMultipartUpload"`, "data_save_mode = DROP_DATA"},
	} {
		policy := fmt.Sprintf(`{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Action": ["s3:ListBucket"], "Resource": ["arn:aws:s3:::%s"], "Condition": {"StringLike": {"s3:prefix": [%q]}}},
		{"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject"%s], "Resource": ["arn:aws:s3:::%[1]s/%[4]s/*"]}]}`, e["S3_BUCKET"], c.listed, c.actions, prefix)
		role := curl("sts", "", "-d", "Action=AssumeRole&Version=2011-06-15", "--data-urlencode", "Policy="+policy)
		field := func(name string) string {
			return regexp.MustCompile("<" + name + ">([^<]*)").FindStringSubmatch(role)[1]
		}
		block := fmt.Sprintf(`S3File { bucket = "s3a://%s", path = "s3a://%[1]s/%s", file_format_type = json, fs.s3a.endpoint = %q, access_key = %q, secret_key = %q, hadoop_s3_properties { fs.s3a.session.token = %q }`+"\n",
			e["S3_BUCKET"], prefix, e["S3_ENDPOINT"], field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken"))
		s.Must(s.Writes(rows, block+c.options+"}"))
		var stored string
		for _, key := range regexp.MustCompile("<Key>("+prefix+"/[^/<]+)<").FindAllStringSubmatch(curl("s3", e["S3_BUCKET"]), -1) {
			stored += curl("s3", e["S3_BUCKET"]+"/"+key[1])
		}
		s.Must(cmp.Or(contract.Equal(stored, rows), s.Reads("", block+contract.SimpleSchema+"}", rows)))
	}
	s.Says("unfinished multipart upload")
}

// MinIO cannot be made to send these listings.
func TestUnusualListings(t *testing.T) {
	row := contract.Numbered(1, 1)
	object := func(key string) string {
		return fmt.Sprintf("<Contents><Key>%s</Key><Size>%d</Size></Contents>", key, len(row))
	}
	const truncated = "<IsTruncated>true</IsTruncated>"
	for _, c := range []struct{ first, next, problem string }{
		{first: truncated + "<NextContinuationToken>next</NextContinuationToken>", next: "<EncodingType>url</EncodingType>" + object("in/a%01+b")},
		{first: truncated + object("in/a"), problem: "the listing is incomplete"},
		{first: object("in//a"), problem: `the key "in//a"`},
	} {
		store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch query := r.URL.Query(); {
			case query.Has("continuation-token"):
				fmt.Fprint(w, "<ListBucketResult>"+c.next+"</ListBucketResult>")
			case query.Has("list-type"):
				fmt.Fprint(w, "<ListBucketResult>"+c.first+"</ListBucketResult>")
			case r.URL.Path == "/shop/in": // a folder marker without the slash
				w.Header().Set("Content-Length", "0")
			case r.URL.Path == "/shop/in/a\x01 b":
				http.ServeContent(w, r, "", time.Time{}, strings.NewReader(row))
			default:
				http.NotFound(w, r)
			}
		}))
		t.Cleanup(store.Close)
		s := contract.NewShell(t)
		err := s.Reads("", fmt.Sprintf(`S3File { bucket = "s3a://shop", path = /in, fs.s3a.endpoint = %q, access_key = reader, secret_key = unchecked, file_format_type = json, %s }`, store.URL, contract.SimpleSchema), row)
		if c.problem == "" {
			s.Must(err)
		} else {
			s.Fails(c.problem, err)
		}
	}
}
