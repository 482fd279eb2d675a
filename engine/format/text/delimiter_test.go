package text

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
)

// Sinks write a delimiter as it is, even if it is also a regular expression.
func TestDelimitersAreReadAsSinksWriteThem(t *testing.T) {
	t.Parallel()
	const want = `{"a":"1","b":"a~b<c#d","c":"3"}`
	for _, delimiter := range []string{"~|~", "#|#", "|#|", "||", " | ", "^|^", "*|*", "|+|", "<|>", "~*~", "#$#", "-+-", "++", "[|]", "[,;]"} {
		options := fmt.Sprintf("field_delimiter = %q", delimiter)
		line := strings.Join([]string{"1", "a~b<c#d", "3"}, delimiter)
		rows, errs := read(t, formattest.Reading(t, Format{}, options, abc), line+"\n", whole)
		if strings.Join(rows, " ") != want || errs != nil {
			t.Errorf("file with %s: %s %q", delimiter, rows, errs)
		}
		if got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, options, abc), line); got[0] != want+"\n" {
			t.Errorf("message with %s: %s", delimiter, got[0])
		}
	}
}

func TestExpressionsStillSeparateFields(t *testing.T) {
	t.Parallel()
	for delimiter, line := range map[string]string{",|;": "1,+2;3", " +": "1 +2   3", ",+": "1,+2,,3", "[|]": "1|+2|3", `\s|,|\s`: "1 +2,3"} {
		rows, errs := read(t, formattest.Reading(t, Format{}, fmt.Sprintf("field_delimiter = %q", delimiter), abc), line, whole)
		if strings.Join(rows, " ") != `{"a":"1","b":"+2","c":"3"}` || errs != nil {
			t.Errorf("%s: %s %q", delimiter, rows, errs)
		}
	}
}

func TestAShortRowIsNotSplitInsideTheDelimiter(t *testing.T) {
	t.Parallel()
	for _, delimiter := range []string{"~|~", "<|>"} {
		in := strings.ReplaceAll("1,2,3\n4,5\n", ",", delimiter)
		rows, errs := read(t, formattest.Reading(t, Format{}, fmt.Sprintf("field_delimiter = %q", delimiter), abc), in, whole)
		if len(rows) != 1 || len(errs) != 1 {
			t.Errorf("%s: %s %q", delimiter, rows, errs)
		}
	}
}
