package excel

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf8"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// token is a kind of XML token.
type token uint8

const (
	none token = iota
	startTag
	endTag
	charData
)

// parser parses the XML of a part. encoding/xml would take most of the time of reading a workbook. Names are local
// names, without a namespace.
type parser struct {
	in    io.Reader
	buf   []byte
	at    int    // of the next token in buf
	open  []byte // names of open elements, one after another
	ends  []int  // where each of them ends in open
	empty bool   // the current start tag is an end tag, too

	// The current token. It is valid until the next one is read.
	name    []byte
	attrs   []attribute
	chars   []byte
	literal bool // chars are in a CDATA section
}

type attribute struct{ name, value []byte }

// maxNesting is the maximum nesting of elements.
const maxNesting = 100

func newParser(in io.Reader) *parser { return &parser{in: in, buf: make([]byte, 0, 64<<10)} }

// fill reads more text.
func (p *parser) fill() error {
	if p.at > 0 {
		p.buf = p.buf[:copy(p.buf, p.buf[p.at:])]
		p.at = 0
	}
	if len(p.buf) == cap(p.buf) {
		if len(p.buf) >= delimited.MaxRow {
			return damaged(fmt.Errorf("a string, a tag or a comment is longer than %d MiB", delimited.MaxRow>>20))
		}
		p.buf = append(make([]byte, 0, 2*cap(p.buf)), p.buf...)
	}
	for {
		n, err := p.in.Read(p.buf[len(p.buf):cap(p.buf)])
		p.buf = p.buf[:len(p.buf)+n]
		if n > 0 {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// find returns the position of text after the first from bytes of the token, counted from its start.
func (p *parser) find(text string, from int) (int, error) {
	for {
		if i := bytes.Index(p.buf[min(p.at+from, len(p.buf)):], []byte(text)); i >= 0 {
			return from + i, nil
		}
		from = max(from, len(p.buf)-p.at-len(text)+1)
		if err := p.fill(); err != nil {
			return 0, p.early(err)
		}
	}
}

// early says that the text ends inside a token or an element.
func (p *parser) early(err error) error {
	if err != io.EOF {
		return err
	}
	inside := "a tag"
	if n := len(p.ends); n > 0 {
		inside = "element " + string(p.last())
	}
	return damaged(fmt.Errorf("it ends inside %s", inside))
}

// last returns the name of the innermost open element.
func (p *parser) last() []byte {
	n := len(p.ends)
	if n == 1 {
		return p.open
	}
	return p.open[p.ends[n-2]:]
}

// next returns the next token, or io.EOF at the end of the part.
func (p *parser) next() (token, error) {
	if p.empty {
		p.empty = false
		return endTag, p.pop(p.name)
	}
	for {
		if p.at == len(p.buf) {
			if err := p.fill(); err == io.EOF && len(p.ends) == 0 {
				return none, io.EOF
			} else if err != nil {
				return none, p.early(err)
			}
		}
		kind, err := charData, error(nil)
		if p.buf[p.at] == '<' {
			kind, err = p.markup()
		} else {
			err = p.text()
		}
		if kind != none || err != nil {
			return kind, err
		}
	}
}

// text reads characters up to the next tag.
func (p *parser) text() error {
	for from := 0; ; {
		if i := bytes.IndexByte(p.buf[p.at+from:], '<'); i >= 0 {
			p.chars, p.literal = p.buf[p.at:p.at+from+i], false
			p.at += from + i
			return nil
		}
		from = len(p.buf) - p.at
		if err := p.fill(); err == io.EOF && len(p.ends) == 0 {
			p.chars = p.buf[p.at:]
			p.literal = false
			p.at = len(p.buf)
			return nil
		} else if err != nil {
			return p.early(err)
		}
	}
}

// markup reads what begins with a "<". It returns none for comments and the like.
func (p *parser) markup() (token, error) {
	for len(p.buf)-p.at < len("<![CDATA[") {
		if err := p.fill(); err == io.EOF {
			break
		} else if err != nil {
			return none, err
		}
	}
	has := func(start string) bool { return bytes.HasPrefix(p.buf[p.at:], []byte(start)) }
	switch {
	case has("</"):
		end, err := p.find(">", 2)
		if err != nil {
			return none, err
		}
		p.name = local(bytes.TrimRight(p.buf[p.at+2:p.at+end], " \t\r\n"))
		p.at += end + 1
		return endTag, p.pop(p.name)
	case has("<?"):
		return none, p.skip("?>", 2)
	case has("<!--"):
		return none, p.skip("-->", 4)
	case has("<![CDATA["):
		end, err := p.find("]]>", 9)
		if err != nil {
			return none, err
		}
		p.chars, p.literal = p.buf[p.at+9:p.at+end], true
		p.at += end + 3
		return charData, nil
	case has("<!"):
		return none, damaged(errors.New("it has a document type, which workbooks must not have"))
	}
	return startTag, p.start()
}

func (p *parser) skip(end string, from int) error {
	i, err := p.find(end, from)
	p.at += i + len(end)
	return err
}

// start reads a start tag.
func (p *parser) start() error {
	quote := byte(0)
	end := 1
	for ; ; end++ {
		if p.at+end == len(p.buf) {
			if err := p.fill(); err != nil {
				return p.early(err)
			}
		}
		c := p.buf[p.at+end]
		if quote != 0 {
			if c == quote {
				quote = 0
			}
		} else if c == '>' {
			break
		} else if c == '"' || c == '\'' {
			quote = c
		}
	}
	tag := p.buf[p.at+1 : p.at+end]
	p.at += end + 1
	p.empty = len(tag) > 0 && tag[len(tag)-1] == '/'
	if p.empty {
		tag = tag[:len(tag)-1]
	}
	i := 0
	for i < len(tag) && tag[i] > ' ' {
		i++
	}
	p.name = local(tag[:i])
	if len(p.name) == 0 {
		return damaged(advice.Errorf("<%.20s> has no name", advice.Value(tag)))
	}
	if len(p.ends) == maxNesting {
		return damaged(fmt.Errorf("elements are nested deeper than %d", maxNesting))
	}
	p.open = append(p.open, p.name...)
	p.ends = append(p.ends, len(p.open))
	return p.attributes(tag[i:])
}

// attributes reads the attributes of a tag.
func (p *parser) attributes(rest []byte) error {
	p.attrs = p.attrs[:0]
	for {
		rest = bytes.TrimLeft(rest, " \t\r\n")
		if len(rest) == 0 {
			return nil
		}
		name, value, _ := bytes.Cut(rest, []byte{'='})
		value = bytes.TrimLeft(value, " \t\r\n")
		if len(value) > 0 && (value[0] == '"' || value[0] == '\'') {
			if inner, after, ok := bytes.Cut(value[1:], value[:1]); ok {
				p.attrs = append(p.attrs, attribute{bytes.TrimRight(name, " \t\r\n"), inner})
				rest = after
				continue
			}
		}
		return damaged(advice.Errorf("an attribute of <%s> has no quoted value: %.20q", advice.Plain(p.name), advice.Value(rest)))
	}
}

// attribute returns the value of an attribute, with any prefix, or "".
func (p *parser) attribute(name string) string {
	for _, a := range p.attrs {
		if string(local(a.name)) == name {
			value, err := (&parser{chars: a.value}).appendChars(nil)
			if err != nil {
				value = a.value
			}
			return string(value)
		}
	}
	return ""
}

// pop closes an element.
func (p *parser) pop(name []byte) error {
	n := len(p.ends)
	if n == 0 || !bytes.Equal(p.last(), name) {
		return damaged(fmt.Errorf("element %s is closed but was not opened", name))
	}
	p.open = p.open[:len(p.open)-len(name)]
	p.ends = p.ends[:n-1]
	return nil
}

// local returns a name without its prefix.
func local(name []byte) []byte {
	if _, after, ok := bytes.Cut(name, []byte{':'}); ok {
		return after
	}
	return name
}

func damaged(err error) error {
	return retry.Permanent(fmt.Errorf("the workbook is damaged: %w", err))
}

// appendChars appends the current characters. Line ends become "\n".
func (p *parser) appendChars(dst []byte) ([]byte, error) {
	rest := p.chars
	for {
		i := bytes.IndexAny(rest, "&\r")
		if i < 0 || (p.literal && bytes.IndexByte(rest, '\r') < 0) {
			return append(dst, rest...), nil
		}
		dst = append(dst, rest[:i]...)
		rest = rest[i+1:]
		if c := p.chars[len(p.chars)-len(rest)-1]; c == '\r' {
			if len(rest) == 0 || rest[0] != '\n' {
				dst = append(dst, '\n')
			}
			continue
		} else if p.literal {
			dst = append(dst, c)
			continue
		}
		name, after, ok := bytes.Cut(rest, []byte{';'})
		r := character(name)
		if !ok || r < 0 {
			return dst, damaged(advice.Errorf("&%.10s is not a character", advice.Value(rest)))
		}
		dst, rest = utf8.AppendRune(dst, r), after
	}
}

// character returns the character that an entity stands for, or -1.
func character(entity []byte) rune {
	switch string(entity) {
	case "lt":
		return '<'
	case "gt":
		return '>'
	case "amp":
		return '&'
	case "quot":
		return '"'
	case "apos":
		return '\''
	}
	number, ok := bytes.CutPrefix(entity, []byte{'#'})
	base := 10
	if hex, is := bytes.CutPrefix(number, []byte{'x'}); is {
		number, base = hex, 16
	}
	n, err := strconv.ParseUint(string(number), base, 21)
	isControl := n < ' ' && n != '\t' && n != '\n' && n != '\r'
	if !ok || err != nil || !utf8.ValidRune(rune(n)) || isControl {
		return -1
	}
	return rune(n)
}
