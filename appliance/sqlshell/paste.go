package sqlshell

import (
	"bytes"
	"fmt"
	"io"
	"os"
)

// withoutPastedTabs returns what is typed on a terminal, with a space for each tab in pasted text: the line editor would complete
// words there.
func withoutPastedTabs(terminal io.Reader) (*os.File, error) {
	out, to, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("read the terminal: %w", err)
	}
	go func() {
		buf := make([]byte, 4096)
		for {
			n, err := terminal.Read(buf)
			if isPasted(buf[:n]) {
				copy(buf, bytes.ReplaceAll(buf[:n], []byte("\t"), []byte(" ")))
			}
			if _, e := to.Write(buf[:n]); err != nil || e != nil {
				_ = to.Close() // the editor sees the end
				return
			}
		}
	}()
	return out, nil
}

// isPasted reports whether text that a terminal sent at once can hardly have been typed, even if the connection is slow.
func isPasted(text []byte) bool {
	return len(text) >= 16 || (len(text) > 1 && bytes.ContainsAny(text, "\r\n"))
}
