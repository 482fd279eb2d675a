package compress

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// signatures are the first bytes of files that are not text: the codec that decompresses them, or what to do.
var signatures = []struct {
	start  string
	codec  string
	advice string
}{
	{"\x1f\x8b", "gzip", ""},
	{"\x28\xb5\x2f\xfd", "zstd", ""},
	{"\x04\x22\x4d\x18", "lz4", ""},
	{"\xff\x06\x00\x00sNaPpY", "snappy", ""},
	{"\xfd7zXZ\x00", XZ, ""},
	{lzopMagic, "lzo", ""},
	{"PK\x03\x04", "", advice.Define("it is a zip archive or an Office document; %s and %s, or %s",
		advice.Set("archive_as_directory", "true"), advice.Set("archive_compress_codec", "zip").Worded("archive_compress_codec = zip"),
		advice.Set("file_format_type", "excel").Worded("file_format_type = excel"))},
	{"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "", advice.Define("it is an old Office document; %s if it is a workbook",
		advice.Set("file_format_type", "excel"))},
	{"7z\xbc\xaf\x27\x1c", "", "it is a 7z archive; unpack it first"},
	{"Rar!\x1a\x07", "", "it is a rar archive; unpack it first"},
	{"%PDF-", "", "it is a PDF document"},
	{"PAR1", "", advice.Define("it is a parquet file; %s", advice.Set("file_format_type", "parquet"))},
	{"ORC\x08", "", advice.Define("it is an orc file; %s", advice.Set("file_format_type", "orc"))},
	{"Obj\x01", "", advice.Define("it is an avro file; %s", advice.Set("file_format_type", "avro"))},
	{"SQLite format 3\x00", "", "it is an SQLite database; read it with the Jdbc source"},
}

// headSize is the number of bytes to look at. The signature of tar starts at byte 257.
const headSize = 512

// recognize returns the codec of a file that starts with head, or an error if its content is not text.
func recognize(head []byte) (Codec, error) {
	if bytes.HasPrefix(head, []byte("BZh")) && len(head) > 9 && string(head[4:10]) == "1AY&SY" {
		codec, _ := Find("bzip2")
		return codec, nil
	}
	if len(head) > 262 && string(head[257:262]) == "ustar" {
		return Codec{}, retry.Permanent(advice.Errorf("it is a tar archive; %s and %s",
			advice.Set("archive_as_directory", "true"), advice.Set("archive_compress_codec", "tar").Worded("archive_compress_codec = tar")))
	}
	for _, s := range signatures {
		if !strings.HasPrefix(string(head[:min(len(head), len(s.start))]), s.start) {
			continue
		}
		if s.codec == "" {
			return Codec{}, retry.Permanent(advice.Text(s.advice))
		}
		codec, _ := Find(s.codec)
		return codec, nil
	}
	return codecs[0], nil
}

// CodecOf returns the codec of a file by its first bytes or, if these tell nothing, by its name.
func CodecOf(name string, head []byte) Codec {
	if codec, err := recognize(head); err != nil || !codec.None() {
		return codec
	}
	for _, c := range codecs[1:] {
		if strings.HasSuffix(strings.ToLower(name), c.Suffix) {
			return c
		}
	}
	return codecs[0]
}

// Describe says what a file is that starts with head, or returns nil if that is unknown.
func Describe(head []byte) *advice.Message {
	codec, err := recognize(head)
	switch {
	case err != nil:
		return advice.Of(err)
	case codec.None():
		return nil
	}
	return advice.New("it is compressed with %s; unpack it first", advice.Plain(codec.Name))
}

// FormatOf returns the file_format_type of a file that starts with head and is not text, or "" for all others.
func FormatOf(head []byte) string {
	for start, format := range map[string]string{"PAR1": "parquet", "ORC": "orc", "Obj\x01": "avro"} {
		if bytes.HasPrefix(head, []byte(start)) {
			return format
		}
	}
	if bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")) {
		return "excel"
	}
	for _, part := range []string{"[Content_Types].xml", "_rels/", "docProps/", "xl/"} { // the first entry of a workbook
		if bytes.HasPrefix(head, []byte("PK\x03\x04")) && len(head) > 30 && bytes.HasPrefix(head[30:], []byte(part)) {
			return "excel"
		}
	}
	return ""
}

// Detect returns f with its content decompressed if its first bytes show that it is compressed. Opening a file with
// other content than text is an error that says what it is.
func Detect(f plugin.File) plugin.File { return &detected{f} }

type detected struct{ plugin.File }

// Relative returns the path below the source's root if the underlying file has it.
func (d *detected) Relative() string { return relative(d.File) }

func (d *detected) Open(ctx context.Context) (io.ReadCloser, error) {
	below, err := d.File.Open(ctx)
	if err != nil {
		return nil, err
	}
	r, err := d.unpack(below)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read %s: %w", d.Name(), err), below.Close())
	}
	return r, nil
}

func (d *detected) unpack(below io.ReadCloser) (io.ReadCloser, error) {
	plain, codec, err := peek(below)
	if err != nil || codec.None() {
		return &stacked{plain, []io.Closer{below}}, err
	}
	r, err := codec.NewReader(plain)
	if err != nil {
		return nil, err
	}
	content, inner, err := peek(r) // for example a tar in gzip
	if err == nil && !inner.None() {
		err = retry.Permanent(fmt.Errorf("it is compressed twice, with %s in %s; unpack it first", inner.Name, codec.Name))
	}
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return &stacked{content, []io.Closer{r, below}}, nil
}

// peek looks at the first bytes of r and returns all of its content.
func peek(r io.Reader) (io.Reader, Codec, error) {
	head := make([]byte, headSize)
	n, err := io.ReadFull(r, head)
	if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
		return nil, Codec{}, err
	}
	codec, err := recognize(head[:n])
	return io.MultiReader(bytes.NewReader(head[:n]), r), codec, err
}

func (d *detected) OpenAt(ctx context.Context) (plugin.ReaderAtCloser, error) {
	at, err := d.File.OpenAt(ctx)
	if err != nil {
		return nil, err
	}
	head := make([]byte, headSize)
	n, err := at.ReadAt(head, 0)
	if err == io.EOF {
		err = nil
	}
	if err == nil {
		var codec Codec
		if codec, err = recognize(head[:n]); err == nil && !codec.None() {
			err = plugin.ErrNotSeekable
		}
	}
	if err != nil {
		at.Close()
		if !errors.Is(err, plugin.ErrNotSeekable) {
			err = fmt.Errorf("read %s: %w", d.Name(), err)
		}
		return nil, err
	}
	return at, nil
}
