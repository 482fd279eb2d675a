package option

import (
	"strconv"
	"strings"

	"seikan/engine/foundation/spelling"
)

// Nearest returns the candidate that a misspelled word most likely stands for, or "".
func Nearest(word string, candidates []string) string { return spelling.Nearest(word, candidates) }

func quoteJoin(words []string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = strconv.Quote(w)
	}
	return strings.Join(quoted, ", ")
}
