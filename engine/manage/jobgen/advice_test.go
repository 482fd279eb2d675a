package jobgen

import "testing"

func TestAdviceNamesFlags(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		`set decimal_separator = "," and thousands_separator = "."`: `use --set 'decimal_separator=,' and --set 'thousands_separator=.'`,
		`Set encoding, or set field_delimiter = "\t".`:              `Use --set encoding=VALUE, or use --set 'field_delimiter=\t'.`,
		`name it in the option "encoding"`:                          `name it with --set encoding=VALUE`,
		`column "it's": field "b": declare the column as string`:    `column "it's": field "b": use --type 'it'\''s.b=string'`,
		`a set of rows and path; use --set encoding=GBK`:            `a set of rows and path; use --set encoding=GBK`,
	} {
		if got := AsFlags(message); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
