package builtin

import (
	"crypto/md5"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss/credentials"
	"github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss/signer"
	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"seikan/storage/transfer"
)

// bucket answers all requests to object stores in this package's tests, without a network. The object a/b is the file /a/b, so
// that jobs find what others wrote to ${dir}, and what they write themselves is seen.
type bucket struct {
	uploads sync.Map // parts by ID
	ids     sync.Mutex
	last    int
}

func init() { transfer.Server = &bucket{} }

// The only key and region that the stores know.
const (
	bucketKey    = "key"
	bucketSecret = "secret"
	bucketRegion = "cn-north-4"
)

// bucketHosts are those of the stores, with the bucket in front.
var bucketHosts = []string{"bucket.objects.test", "bucket.cos." + bucketRegion + ".myqcloud.com", "bucket.obs." + bucketRegion + ".myhuaweicloud.com", "bucket.oss-" + bucketRegion + ".aliyuncs.com"}

// RoundTrip implements http.RoundTripper.
func (b *bucket) RoundTrip(r *http.Request) (*http.Response, error) {
	if !slices.Contains(bucketHosts, r.URL.Host) {
		return nil, errors.New("no such host: " + r.URL.Host)
	}
	w := httptest.NewRecorder()
	if signedAgain(r) != r.Header.Get("Authorization") {
		refuse(w, http.StatusForbidden, "SignatureDoesNotMatch")
	} else if err := b.serve(w, r); errors.Is(err, fs.ErrNotExist) {
		refuse(w, http.StatusNotFound, "NoSuchKey")
	} else if err != nil {
		refuse(w, http.StatusBadRequest, err.Error())
	}
	if r.Body != nil {
		r.Body.Close()
	}
	answer := w.Result()
	answer.Request, answer.ContentLength = r, int64(w.Body.Len())
	if n, err := strconv.ParseInt(answer.Header.Get("Content-Length"), 10, 64); err == nil {
		answer.ContentLength = n
	}
	return answer, nil
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%[1]s</Message></Error>", code)
}

// signedAgain returns the Authorization that a request must have.
func signedAgain(r *http.Request) string {
	again := r.Clone(r.Context())
	again.Header.Del("Authorization")
	var err error
	if date := r.Header.Get("X-Oss-Date"); date != "" {
		at, _ := time.Parse("20060102T150405Z", date)
		key := strings.TrimPrefix(r.URL.Path, "/")
		err = (&signer.SignerV4{}).Sign(r.Context(), &signer.SigningContext{Product: aws.String("oss"), Region: aws.String(bucketRegion), Bucket: aws.String("bucket"), Key: &key,
			Request: again, Time: at, Credentials: &credentials.Credentials{AccessKeyID: bucketKey, AccessKeySecret: bucketSecret}})
	} else {
		_, signed, _ := strings.Cut(r.Header.Get("Authorization"), "SignedHeaders=")
		signed, _, _ = strings.Cut(signed, ",")
		for name := range again.Header {
			if !slices.Contains(strings.Split(signed, ";"), strings.ToLower(name)) {
				again.Header.Del(name)
			}
		}
		at, _ := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
		err = v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }).SignHTTP(r.Context(),
			aws.Credentials{AccessKeyID: bucketKey, SecretAccessKey: bucketSecret}, again, r.Header.Get("X-Amz-Content-Sha256"), "s3", bucketRegion, at)
	}
	if err != nil {
		return err.Error()
	}
	return again.Header.Get("Authorization")
}

func (b *bucket) serve(w http.ResponseWriter, r *http.Request) error {
	q, name := r.URL.Query(), r.URL.Path
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return err
		}
	}
	switch {
	case r.Method == http.MethodPost && q.Has("uploads"):
		b.ids.Lock()
		b.last++
		id := strconv.Itoa(b.last)
		b.ids.Unlock()
		b.uploads.Store(id, &sync.Map{})
		fmt.Fprintf(w, "<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>", id)
	case q.Has("uploadId"):
		parts, ok := b.uploads.Load(q.Get("uploadId"))
		if !ok {
			refuse(w, http.StatusNotFound, "NoSuchUpload")
			return nil
		}
		return b.upload(w, r, parts.(*sync.Map), name, body)
	case r.Method == http.MethodPost && q.Has("delete"):
		var asked struct{ Object []struct{ Key string } }
		if err := xml.Unmarshal(body, &asked); err != nil {
			return err
		}
		for _, o := range asked.Object {
			_ = os.Remove("/" + o.Key) // missing ones are no error, and folders that are not empty stay
		}
		fmt.Fprint(w, "<DeleteResult></DeleteResult>")
	case r.Header.Get("X-Amz-Copy-Source") != "":
		from, err := url.PathUnescape(strings.TrimPrefix(r.Header.Get("X-Amz-Copy-Source"), "bucket"))
		if err == nil {
			body, err = os.ReadFile(from)
		}
		if err == nil {
			err = save(httptest.NewRecorder(), name, body)
		}
		if err == nil {
			fmt.Fprint(w, "<CopyObjectResult><ETag>e</ETag></CopyObjectResult>")
		}
		return err
	case r.Method == http.MethodPut:
		return save(w, name, body)
	case r.Method == http.MethodDelete:
		_ = os.Remove(name)
		w.WriteHeader(http.StatusNoContent)
	case q.Has("list-type"):
		return list(w, q)
	case name != "/":
		return load(w, r, name)
	}
	return nil
}

func (b *bucket) upload(w http.ResponseWriter, r *http.Request, parts *sync.Map, name string, body []byte) error {
	q := r.URL.Query()
	switch r.Method {
	case http.MethodPut:
		parts.Store(q.Get("partNumber"), body)
		w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum(body)))
	case http.MethodDelete:
		b.uploads.Delete(q.Get("uploadId"))
		w.WriteHeader(http.StatusNoContent)
	default:
		var all []byte
		for n := 1; ; n++ {
			part, ok := parts.Load(strconv.Itoa(n))
			if !ok {
				break
			}
			all = append(all, part.([]byte)...)
		}
		b.uploads.Delete(q.Get("uploadId"))
		if err := save(httptest.NewRecorder(), name, all); err != nil {
			return err
		}
		fmt.Fprint(w, "<CompleteMultipartUploadResult><ETag>e</ETag></CompleteMultipartUploadResult>")
	}
	return nil
}

func save(w http.ResponseWriter, name string, body []byte) error {
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum(body)))
	if strings.HasSuffix(name, "/") {
		return os.MkdirAll(name, 0o700)
	}
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, body, 0o600))
}

func load(w http.ResponseWriter, r *http.Request, name string) error {
	body, err := os.ReadFile(name)
	if err != nil {
		return fs.ErrNotExist // also for folders
	}
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum(body)))
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	http.ServeContent(w, r, name, info.ModTime(), strings.NewReader(string(body)))
	return nil
}

// list answers with all entries in one page.
func list(w http.ResponseWriter, q url.Values) error {
	prefix, folders := q.Get("prefix"), q.Get("delimiter") != ""
	var b strings.Builder
	add := func(format, name string, more ...any) {
		if q.Get("encoding-type") == "url" {
			name = url.QueryEscape(name)
		}
		fmt.Fprintf(&b, format, append([]any{html(name)}, more...)...)
	}
	const object = "<Contents><Key>%s</Key><Size>%d</Size><LastModified>%s</LastModified></Contents>"
	err := filepath.WalkDir("/"+filepath.Dir(prefix+"x"), func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		name := strings.TrimPrefix(path, "/")
		at := info.ModTime().UTC().Format("2006-01-02T15:04:05.000Z")
		if d.IsDir() {
			name += "/"
		}
		switch {
		case !strings.HasPrefix(name, prefix):
		case d.IsDir() && name != prefix && folders:
			add("<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>", name)
			return filepath.SkipDir
		case d.IsDir():
			add(object, name, 0, at)
		default:
			add(object, name, info.Size(), at)
		}
		return nil
	})
	fmt.Fprintf(w, "<ListBucketResult><IsTruncated>false</IsTruncated><EncodingType>%s</EncodingType>%s</ListBucketResult>", q.Get("encoding-type"), b.String())
	return err
}

func html(text string) string {
	var b strings.Builder
	if err := xml.EscapeText(&b, []byte(text)); err != nil {
		panic(err)
	}
	return b.String()
}
