package delimited

// separators64 sets bit i if text[i] is delim or a line feed. It uses SSE2, which every amd64 processor has.
//
//go:noescape
func separators64(text *[markedBytes]byte, delim byte) uint64
