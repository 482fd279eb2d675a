package excel

import (
	"fmt"
	"io"

	"seikan/engine/foundation/retry"
)

// shared has the texts that cells share, one after another. They are read when a cell needs them, because a look at
// the first rows needs only a few.
type shared struct {
	text []byte
	ends []int

	part   string
	in     io.ReadCloser // nil after the last text
	parser *parser
	err    error // why the rest cannot be read
}

// at returns a text, or false if there is none.
func (s *shared) at(i int) ([]byte, bool) {
	for i >= len(s.ends) && s.in != nil {
		s.next()
	}
	if i < 0 || i >= len(s.ends) {
		return nil, false
	}
	from := 0
	if i > 0 {
		from = s.ends[i-1]
	}
	return s.text[from:s.ends[i]], true
}

// next reads the next text.
func (s *shared) next() {
	for {
		kind, err := s.parser.next()
		if err == nil && (kind != startTag || string(s.parser.name) != "si") {
			continue
		}
		if err == nil {
			s.text, err = s.parser.runs(s.text, "si")
		}
		if err == nil && len(s.text) > maxTexts {
			err = retry.Permanent(fmt.Errorf("the workbook's strings exceed %d MiB; split the workbook", maxTexts>>20))
		}
		if err == nil {
			s.ends = append(s.ends, len(s.text))
			return
		}
		if err != io.EOF {
			s.err = fmt.Errorf("part %s: %w", s.part, err)
		}
		_ = s.close() // it was only read
		return
	}
}

func (s *shared) close() error {
	if s.in == nil {
		return nil
	}
	in := s.in
	s.in = nil
	return in.Close()
}
