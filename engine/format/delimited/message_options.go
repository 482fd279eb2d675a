package delimited

import (
	"cmp"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Options of several formats of messages.
var (
	MessageEncoding = option.Option{Key: "encoding", Type: option.String, Default: "UTF-8", Example: "GBK",
		Doc: "json, text and csv: the messages' character set, by its IANA or Java name: UTF-8, GBK, ISO-8859-1, …"}
	MessageDelimiter = option.Option{Key: "field_delimiter", Main: true, Type: option.String, Default: ",", Aliases: []string{"delimiter"},
		Doc: `text and csv: field delimiter. A source with text reads it as a regular expression where it looks like one ("\\|" is a bar, "\\s+" any run of whitespace).`}
)

// MessageReadOptions returns the options of csv and text in sources with messages.
func MessageReadOptions() []option.Option {
	return append(textvalue.SourceFormatOptions(), MessageDelimiter, NullFormat, MessageEncoding)
}

// MessageWriteOptions returns the options of csv and text in sinks with messages.
func MessageWriteOptions() []option.Option {
	return append(textvalue.FormatOptions(), MessageDelimiter, MessageEncoding)
}

// NewMessages checks MessageReadOptions. If there is a schema, the caller must set the Scanner, which finds one cell more than
// there are columns, see Width.
func NewMessages(opts *option.Values, declared *record.Schema) (*Messages, error) {
	charset, err := CharsetOption(opts)
	if err != nil {
		return nil, err
	}
	if declared == nil {
		return Whole(charset), nil
	}
	values, err := textvalue.FromSourceOptions(opts)
	if err != nil {
		return nil, err
	}
	values.Nested = textvalue.Levels
	return &Messages{Rows: declared, Cells: len(declared.Columns) + 1, Values: values, Charset: charset,
		Null: []byte(cmp.Or(opts.String(NullFormat.Key), HiveNull))}, cmp.Or(Supported(declared, values), textvalue.CheckColumnFormats(opts, declared))
}

// NewMessageWriting checks MessageWriteOptions. The caller must set Bind, and use the returned options to print values.
func NewMessageWriting(opts *option.Values, schema *record.Schema) (*MessageWriting, textvalue.Options, error) {
	values, err := textvalue.FromOptions(opts)
	if err != nil {
		return nil, values, err
	}
	values.Nested = textvalue.Levels
	charset, err := CharsetOption(opts)
	if err != nil {
		return nil, values, err
	}
	losses := append(cutFractions(opts), emptyParts(writeJSONMessages))
	return &MessageWriting{Charset: charset, Lossy: losses}, values, Supported(schema, values)
}

// Width checks the number of fields in messages. Fields may be missing at the end, since older messages often lack new ones.
type Width struct {
	Columns   []string
	Delimiter string
}

// Check returns an error for a row of g without any delimiter, or with more fields than columns, which would be lost.
func (w Width) Check(g *Grid, row int) error {
	n := len(w.Columns)
	switch {
	case g.Cells[n*g.Max+row].N&length > 0:
		return advice.Errorf("more than %d fields: %s. If a string has the delimiter %q, write it in quotes and use the "+
			"format csv, or choose another %s",
			advice.Plain(n), advice.Plain(strings.Join(w.Columns, ", ")), advice.Plain(w.Delimiter),
			advice.Option(MessageDelimiter.Key))
	case n > 1 && g.Cells[g.Max+row] == Cell{}:
		return advice.Errorf("the delimiter %q does not occur, expected %d fields: %s. %s to the actual delimiter",
			advice.Plain(w.Delimiter), advice.Plain(n), advice.Plain(strings.Join(w.Columns, ", ")), fit.SetFirst(MessageDelimiter.Key))
	}
	return nil
}

var writeJSONMessages = advice.Define("%s", advice.Set("format", "json"))
