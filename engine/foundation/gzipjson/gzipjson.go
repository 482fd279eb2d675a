// Package gzipjson encodes the records that the state stores as compressed JSON.
//
// Start with Marshal. Any reader of gzip must be able to decode the result.
package gzipjson

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"

	stateless "github.com/klauspost/compress/gzip"
)

// smallBytes is the size up to which the usual compressor costs more to set up than to run: it needs a megabyte of tables.
const smallBytes = 16 << 10

// Marshal returns a line of JSON, compressed with gzip.
func Marshal(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, err := newWriter(&packed, len(text))
	if err != nil {
		return nil, err
	}
	_, err = w.Write(append(text, '\n'))
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}

func newWriter(to io.Writer, size int) (io.WriteCloser, error) {
	if size > smallBytes {
		return gzip.NewWriter(to), nil
	}
	return stateless.NewWriterLevel(to, stateless.StatelessCompression)
}
