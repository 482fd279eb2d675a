package columnar

import (
	"fmt"
	"io"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Writer writes one file.
type Writer interface {
	plugin.BufferingEncoder
	Write(rows arrow.RecordBatch) error
	Close() error
}

// Writing is the plugin.FileWriting of a columnar format.
type Writing struct {
	Suffix    string // extension of the files, such as ".snappy.parquet"
	NewWriter func(out io.Writer) (Writer, error)
}

// Extension implements plugin.FileWriting.
func (w *Writing) Extension() string { return w.Suffix }

// Create implements plugin.FileWriting.
func (w *Writing) Create(out io.Writer) (plugin.FileEncoder, error) {
	f, err := w.NewWriter(out)
	if err != nil {
		return nil, err
	}
	return encoder{f}, nil
}

type encoder struct{ Writer }

func (e encoder) Write(b *record.Batch) error {
	if b.Rows() == 0 {
		return nil
	}
	return e.Writer.Write(b.Data)
}

// CheckTypes reports columns without a type. format is the name of the format.
func CheckTypes(format string, schema *record.Schema) error {
	for _, c := range schema.Columns {
		if c.Type.Kind == record.Null {
			return advice.Errorf("column %q has no type, since it is always null, and %s columns need one; give it one "+
				"%s, such as CAST(null AS STRING) AS %s", c.Name, format, fit.InSQL, c.Name)
		}
	}
	return nil
}

// Codec maps a value of compress_codec to the codec in the library of a format.
type Codec[T any] struct {
	Name  string
	Value T
}

// FindCodec returns the codec selected by compress_codec, and the extension of files written with it.
func FindCodec[T any](opts *option.Values, format plugin.Format, codecs []Codec[T]) (T, string, error) {
	given := strings.ToLower(opts.String(compress.OptionKey))
	names := make([]string, len(codecs))
	for i, c := range codecs {
		if c.Name == given {
			known, _ := compress.Find(given)
			return c.Value, known.Suffix + format.Suffix(), nil
		}
		names[i] = c.Name
	}
	last := len(names) - 1
	var none T
	return none, "", opts.Problem(compress.OptionKey, fmt.Sprintf("expected %s or %s", strings.Join(names[:last], ", "), names[last]),
		"%s files cannot be written with codec %s", format.Name(), given)
}
