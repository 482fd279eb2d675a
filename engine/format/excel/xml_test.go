package excel

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"

	"seikan/engine/foundation/retry"
)

// reference returns the tokens that encoding/xml finds. ok is false if the text is not well-formed.
func reference(text []byte) (tokens string, ok bool) {
	var out strings.Builder
	d := xml.NewDecoder(bytes.NewReader(text))
	for {
		t, err := d.Token()
		if err != nil {
			return out.String(), err == io.EOF
		}
		switch t := t.(type) {
		case xml.StartElement:
			fmt.Fprintf(&out, "<%s", t.Name.Local)
			for _, a := range t.Attr {
				if a.Name.Space == "" && a.Name.Local != "xmlns" && !strings.ContainsAny(a.Value, "&\r\n\t") {
					fmt.Fprintf(&out, " %s=%q", a.Name.Local, a.Value)
				}
			}
			out.WriteString(">")
		case xml.EndElement:
			fmt.Fprintf(&out, "</%s>", t.Name.Local)
		case xml.CharData:
			out.Write(t)
		case xml.Directive:
			return "", false // not allowed in workbooks
		}
	}
}

func tokensOf(in io.Reader) (string, error) {
	var out []byte
	p := newParser(in)
	for {
		kind, err := p.next()
		if err == io.EOF {
			return string(out), nil
		}
		if err != nil {
			return string(out), err
		}
		switch kind {
		case startTag:
			out = fmt.Appendf(out, "<%s", p.name)
			for _, a := range p.attrs {
				if !bytes.ContainsAny(a.name, ":") && string(a.name) != "xmlns" && !bytes.ContainsAny(a.value, "&\r\n\t") {
					out = fmt.Appendf(out, " %s=%q", a.name, a.value)
				}
			}
			out = append(out, '>')
		case endTag:
			out = fmt.Appendf(out, "</%s>", p.name)
		case charData:
			if out, err = p.appendChars(out); err != nil {
				return string(out), err
			}
		}
	}
}

var documents = []string{`<?xml version="1.0"?><x:a xmlns:x="u" b="1>" c='"'> t&lt;&#x41;&#66;&amp;` + "\r\n\r" + `<!-- <c> --><d/><e ></e ><![CDATA[<&amp;]]]></x:a>`, `<a><b></a></b>`, `<a b=c/>`, `<a`, `</a>`, `<a>&x;</a>`, `<a/>&#0;`, `< a/>`, `<a b="1"c="2"/>`}

func TestParserAgreesWithTheStandardLibrary(t *testing.T) {
	t.Parallel()
	for i, text := range documents {
		want, valid := reference([]byte(text))
		for _, in := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			if got, err := tokensOf(in); (valid && (err != nil || got != want)) || (i > 0 && i < 7 && !retry.IsPermanent(err)) {
				t.Errorf("%s: %s, %v; want %s", text, got, err, want)
			}
		}
	}
}

// halfName is a name with nothing on one side of its colon, which only the standard library accepts.
var halfName = regexp.MustCompile(`[<\s]:|:[\s/>=]`)

func FuzzParser(f *testing.F) {
	for _, text := range documents {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := tokensOf(bytes.NewReader(text))
		if want, ok := reference(text); ok && strings.Count(want, "<") < maxNesting && !halfName.Match(text) && (err != nil || got != want) {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	})
}

func TestPartsInOtherCharacterSets(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{"ä": `<?xml version="1.0" encoding="ISO-8859-1"?>` + "\xe4", "a": "\xff\xfea\x00", "<b></b>": "\x00<\x00b\x00/\x00>", "é": `<?xml version="1.0" encoding="UTF-8"?>é`} {
		if got, err := tokensOf(toUTF8(io.NopCloser(strings.NewReader(text)))); err != nil || got != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}
