package compress

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/ulikunitz/xz"
	"github.com/ulikunitz/xz/lzma"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// XZ is the name of the codec of .xz files.
const XZ = "xz"

var (
	errXZTruncated  = retry.Permanent(advice.Errorf("the xz data is truncated; get a complete copy of the file"))
	errXZDictionary = retry.Permanent(advice.Errorf("the xz dictionary is larger than %d MiB; unpack the file first",
		advice.Plain(maxWindow>>20)))
)

// xzReader adds to xz.Reader the error for data that ends before or inside the header of a block, which that takes for complete.
type xzReader struct {
	content *xz.Reader
	packed  *xzInput
	err     error // of the last call; xz.Reader would continue after it
}

func newXZReader(r io.Reader) (io.Reader, error) {
	packed := &xzInput{Reader: r}
	content, err := xz.ReaderConfig{DictCap: maxWindow}.NewReader(bufio.NewReaderSize(packed, 64<<10)) // it reads single bytes
	return &xzReader{content: content, packed: packed}, err
}

func (r *xzReader) Read(p []byte) (n int, _ error) {
	if r.err != nil {
		return 0, r.err
	}
	n, r.err = r.content.Read(p)
	switch {
	case r.err == nil:
	case r.packed.err != nil:
		r.err = r.packed.err
	case errors.As(r.err, new(*lzma.ErrDictSize)):
		r.err = errXZDictionary
	case r.err == io.ErrUnexpectedEOF, r.err == io.EOF && !r.packed.endsInFooter():
		r.err = errXZTruncated
	}
	return n, r.err
}

// xzInput remembers how compressed data has ended.
type xzInput struct {
	io.Reader
	recent [4]byte // the last bytes
	last   [4]byte // the last bytes before the zeros that may pad a stream
	err    error   // of the storage
}

func (in *xzInput) Read(p []byte) (int, error) {
	n, err := in.Reader.Read(p)
	if err != io.EOF {
		in.err = err
	}
	if data := bytes.TrimRight(p[:n], "\x00"); len(data) > 0 {
		in.last = lastFour(in.recent, data)
	}
	in.recent = lastFour(in.recent, p[:n])
	return n, err
}

// endsInFooter reports whether the data so far ends in the flags and the magic number of a stream's footer.
func (in *xzInput) endsInFooter() bool {
	return in.last[0] == 0 && in.last[1] < 0x10 && string(in.last[2:]) == "YZ"
}

func lastFour(before [4]byte, data []byte) [4]byte {
	joined := append(before[:], data[max(0, len(data)-4):]...)
	return [4]byte(joined[len(joined)-4:])
}
