package terminal

import (
	"io"
)

// SetStatus replaces the status line. An empty text removes it.
func (t *Terminal) SetStatus(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drawStatus(text)
}

// drawStatus is SetStatus while t.mu is held.
func (t *Terminal) drawStatus(text string) {
	if text != t.status {
		t.status = text
		_, _ = io.WriteString(t.Err.Raw, "\r\x1b[K"+text) // only the looks depend on it
	}
}
