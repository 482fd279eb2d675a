// Package spelling finds what a misspelled name stands for; see Nearest. The result is a suggestion for a message,
// and must never be used in place of the name.
package spelling

import "strings"

// Nearest returns the candidate that a misspelled word most likely stands for, or "". The Damerau-Levenshtein
// distance, which counts swapped adjacent characters as one edit, may be about a third of the word's length.
func Nearest(word string, candidates []string) string {
	best, limit := "", len(word)/3+1
	for _, c := range candidates {
		if d := distance(strings.ToLower(word), strings.ToLower(c)); d <= limit && d < len(c) {
			best, limit = c, d-1
		}
	}
	return best
}

// distance returns the Damerau-Levenshtein distance of two texts in bytes. It keeps three rows of the matrix.
func distance(a, b string) int {
	prev2 := make([]int, len(b)+1)
	prev := make([]int, len(b)+1)
	row := make([]int, len(b)+1)
	for j := range row {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			row[j] = min(prev[j]+1, row[j-1]+1, prev[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], prev2[j-2]+1)
			}
		}
		oldest := prev2
		prev2 = prev
		prev = row
		row = oldest
	}
	return prev[len(b)]
}
