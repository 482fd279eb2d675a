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

		`table a: table db.b, column c d: beyond; give the column a wider type`: `table a: table db.b, column c d: beyond; ` +
			`use --type 'a.c d=string' for a new table (drop the table if this copy has created it)`,
		`table n: status 400: {"reason":"failed: field [f] in '1', column x: y"}; give the field a wider type`: `table n: ` +
			`status 400: {"reason":"failed: field [f] in '1', column x: y"}; ` +
			`use --type COLUMN=string for a new table (drop the table if this copy has created it)`,
		`table i, column d: infinity; for a new target, use copy --type COLUMN=string`: `table i, column d: infinity; ` +
			`for a new target, use --type i.d=string (drop the table if this copy has created it)`,

		`declare the column as timestamp_tz in the schema of a ClickHouse source`: `use --type COLUMN=timestamp_tz`,

		`table a, column b: use copy --type COLUMN=string`: `table a, column b: use --type a.b=string`,
		`table a, column b: use copy --type COLUMN=bigint`: `table a, column b: use --type a.b=bigint`,
		`set out_of_range in the sink`:                     `use --set out_of_range=CLAMP or NULL`,
	} {
		if got := AsFlags(message); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
