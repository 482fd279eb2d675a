package adjust

import (
	"bytes"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
)

// nulScanner returns the scanner that removes U+0000 from the texts of a column, or its escape from JSON.
func nulScanner(in record.Column) scanner {
	nul := "\x00"
	if in.Content == record.JSON {
		nul = `\u0000`
	}
	remover := strings.NewReplacer(`\\`, `\\`, nul, "") // an escaped backslash begins no escape
	scan := texts(func(text string, _ arrow.Array, _ int) (string, verdict) {
		if stripped := remover.Replace(text); stripped != text {
			return stripped, hasNUL
		}
		return text, fits
	})
	return func(values arrow.Array, from, to int, settle func(int, verdict) action) arrow.Array {
		if from == to || !bytes.Contains(values.(*array.String).ValueBytes(), []byte(nul)) {
			return nil
		}
		return scan(values, from, to, settle)
	}
}
