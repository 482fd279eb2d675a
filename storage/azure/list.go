package azure

import (
	"context"
	"encoding/xml"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"seikan/storage"
	"seikan/storage/transfer"
)

// A folder is an empty blob with the metadata hdi_isfolder. A hierarchical namespace shows all of its directories in this way, and
// Azure's tools write such blobs in other accounts. Callers see the folder a as the key a/, as in S3.
const folderHeader = "X-Ms-Meta-Hdi_isfolder"

func isFolder(blob http.Header) bool { return strings.EqualFold(blob.Get(folderHeader), "true") }

// listing is a response of List Blobs.
type listing struct {
	XMLName    xml.Name `xml:"EnumerationResults"`
	Blobs      []listed `xml:"Blobs>Blob"`
	Prefixes   []listed `xml:"Blobs>BlobPrefix"`
	NextMarker string
}

type listed struct {
	Name struct {
		Text    string `xml:",chardata"`
		Encoded bool   `xml:",attr"` // because XML cannot hold one of its characters
	}
	Length   string `xml:"Properties>Content-Length"`
	Modified string `xml:"Properties>Last-Modified"`
	ETag     string `xml:"Properties>Etag"`
	Metadata struct {
		Pairs []struct {
			XMLName xml.Name
			Value   string `xml:",chardata"`
		} `xml:",any"`
	}
}

func (l listed) key() (string, error) {
	key := l.Name.Text
	for _, pair := range l.Metadata.Pairs {
		if strings.EqualFold(pair.XMLName.Local, "hdi_isfolder") && strings.EqualFold(pair.Value, "true") {
			key = strings.TrimSuffix(key, "/") + "/"
		}
	}
	if l.Name.Encoded {
		return url.PathUnescape(key)
	}
	return key, nil
}

// listPage returns the entries from a marker on, and the next marker, which is "" at the end. Any page may be empty.
func (s *Store) listPage(ctx context.Context, in transfer.Scan, marker string) (page []transfer.Entry, next string, err error) {
	query := url.Values{"restype": {"container"}, "comp": {"list"}, "include": {"metadata"}}
	if prefix := s.bucket.Root + in.Prefix; prefix != "" {
		query.Set("prefix", prefix)
	}
	if marker != "" {
		query.Set("marker", marker)
	}
	if in.Folders {
		query.Set("delimiter", "/")
	}
	if in.Probe {
		query.Set("maxresults", "2")
	}
	var out listing
	if _, err := s.call(ctx, request{method: http.MethodGet, query: query, result: &out}); err != nil {
		return nil, "", err
	}
	for i, item := range slices.Concat(out.Blobs, out.Prefixes) {
		key, err := item.key()
		info := storage.Info{Name: s.bucket.Name(key)}
		if err == nil && i < len(out.Blobs) {
			info, err = describe(info.Name, item.Length, item.Modified, item.ETag)
		}
		if err != nil {
			return nil, "", err
		}
		page = append(page, transfer.Entry{Info: info, Folder: in.Folders && strings.HasSuffix(key, "/") && info.Name != in.Prefix})
	}
	return page, out.NextMarker, nil
}

// Scan implements transfer.Scanner. Except in a probe, folders come in the last page, because only empty ones can be deleted.
func (s *Store) Scan(ctx context.Context, in transfer.Scan, do func([]transfer.Entry) (more bool, err error)) error {
	var folders []transfer.Entry
	for marker, more := "", true; more; more = marker != "" {
		page, next, err := s.listPage(ctx, in, marker)
		if err != nil {
			return s.Fail(ctx, "list", in.Prefix, err)
		}
		marker = next
		var files []transfer.Entry
		for _, e := range page {
			if strings.HasSuffix(e.Name, "/") && !in.Probe {
				folders = append(folders, e)
			} else {
				files = append(files, e)
			}
		}
		if wanted, err := do(files); !wanted || err != nil {
			return err
		}
	}
	if name, ok := strings.CutSuffix(in.Prefix, "/"); ok { // the blob of the folder itself lacks the prefix
		blob, err := s.properties(ctx, s.bucket.Root+name)
		if err != nil {
			return s.Fail(ctx, "stat", name, err)
		}
		if isFolder(blob) {
			folders = append(folders, transfer.Entry{Info: storage.Info{Name: in.Prefix}})
		}
	}
	slices.SortStableFunc(folders, func(a, b transfer.Entry) int { return strings.Compare(a.Name, b.Name) })
	_, err := do(slices.CompactFunc(folders, func(a, b transfer.Entry) bool { return a.Name == b.Name }))
	return err
}

// List implements storage.Store. It reads all names with the prefix, because a hierarchical namespace does not list in byte order.
func (s *Store) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	if limit <= 0 {
		limit = 1000
	}
	if transfer.ImpossiblePrefix(prefix) {
		return storage.Page{}, s.Fail(ctx, "list", prefix, ctx.Err())
	}
	var first []storage.Info
	err := s.Scan(ctx, transfer.Scan{Prefix: transfer.FolderOfDots(prefix)}, func(page []transfer.Entry) (bool, error) {
		for _, e := range page {
			if e.Name > after && strings.HasPrefix(e.Name, prefix) && storage.CheckName(e.Name) == nil {
				first = append(first, e.Info)
			}
		}
		slices.SortFunc(first, func(a, b storage.Info) int { return strings.Compare(a.Name, b.Name) })
		if len(first) > limit {
			first = first[:limit+1]
		}
		return true, nil
	})
	if err != nil {
		return storage.Page{}, err
	}
	if len(first) > limit {
		return storage.Page{Objects: first[:limit], Next: first[limit-1].Name}, nil
	}
	return storage.Page{Objects: first}, nil
}
