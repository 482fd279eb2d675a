package transfer

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"seikan/engine/foundation/retry"
)

// Range is the HTTP header for length bytes from offset, "" for the whole object.
func Range(offset, length int64) string {
	switch {
	case length >= 0 && offset+length > offset:
		return fmt.Sprintf("bytes=%d-%d", offset, offset+length-1)
	case offset > 0:
		return fmt.Sprintf("bytes=%d-", offset)
	}
	return ""
}

// CheckRange returns an error unless the Content-Range of a response matches the requested Range:
// some servers and proxies return the whole object instead. size is that of the response; for an
// empty object no range is needed.
func CheckRange(asked, got string, size int64) error {
	from, _, _ := strings.Cut(strings.TrimPrefix(asked, "bytes="), "-")
	if asked == "" || size == 0 || strings.HasPrefix(got, "bytes "+from+"-") {
		return nil
	}
	return retry.Permanent(fmt.Errorf("requested %s, but the server or a proxy returned %q", asked, got))
}

// ErrNoLength: without a length, a truncated response would go unnoticed.
var ErrNoLength = retry.Permanent(errors.New("the server or a proxy returned no Content-Length"))

// Empty is the response to a range beyond the end of an object.
func Empty() Body { return Body{ReadCloser: io.NopCloser(strings.NewReader(""))} }
