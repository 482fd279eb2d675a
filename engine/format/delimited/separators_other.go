//go:build !amd64

package delimited

// separators64 sets bit i if text[i] is delim or a line feed.
func separators64(text *[markedBytes]byte, delim byte) uint64 { return portableSeparators(text, delim) }
