package charset

import (
	"iter"
	"slices"
	"unicode/utf8"
)

// Limits of a Sample.
const (
	// MaxWords is the number of distinct words that a guess considers.
	MaxWords = 1000
	maxWord  = 128 // bytes
)

// Sample collects the distinct words of a text that have bytes outside ASCII. A value that repeats in every row is no more
// evidence than one. The zero value is empty.
type Sample struct {
	words []string
	seen  map[string]bool
	// former is what releases up to 0.2.0 took the first text for.
	former string
}

// Add adds a text, which must not begin or end inside a word.
func (s *Sample) Add(text []byte) {
	for word := range words(text) {
		if s.former == "" {
			s.former = formerGuess(text)
		}
		if s.Full() {
			return
		}
		s.add(word)
	}
}

func (s *Sample) add(word []byte) {
	if s.seen[string(word)] || s.Full() {
		return
	}
	if s.seen == nil {
		s.seen = map[string]bool{}
	}
	s.words = append(s.words, string(word))
	s.seen[s.words[len(s.words)-1]] = true
}

// Full reports whether more text would be ignored.
func (s *Sample) Full() bool { return len(s.words) >= MaxWords }

// Empty reports whether all text was ASCII.
func (s *Sample) Empty() bool { return len(s.words) == 0 }

// WholeWords returns the length of a text without its last word, which may continue.
func WholeWords(text []byte) int {
	for i := range slices.Backward(text) {
		if !inWord(text, i) {
			return i + 1
		}
	}
	return 0
}

// words yields the words that have bytes outside ASCII, cut to maxWord.
func words(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for i := 0; i < len(text); i++ {
			if text[i] < utf8.RuneSelf {
				continue
			}
			start := i
			for start > 0 && inWord(text, start-1) {
				start--
			}
			for i < len(text) && inWord(text, i) {
				i++
			}
			if !yield(text[start:min(i, start+maxWord)]) {
				return
			}
		}
	}
}

// inWord reports whether a byte is a letter, or may be a part of a character in some encoding.
func inWord(text []byte, i int) bool {
	c := text[i]
	if c >= utf8.RuneSelf || ('a' <= c|0x20 && c|0x20 <= 'z') {
		return true
	}
	mayTrail := ('@' <= c && c <= '~') || ('0' <= c && c <= '9')
	return mayTrail && i > 0 && text[i-1] >= utf8.RuneSelf
}

// formerGuess is the guess of releases up to 0.2.0. Chinese characters have two bytes in GBK, nearly always both above 0x80,
// while letters with accents in windows-1252 stand alone.
func formerGuess(text []byte) string {
	pairs, alone := 0, 0
	for i := 0; i < len(text); i++ {
		if text[i] < utf8.RuneSelf {
			continue
		}
		if i+1 < len(text) && text[i+1] >= utf8.RuneSelf {
			pairs++
			i++
		} else {
			alone++
		}
	}
	if pairs > 4*alone {
		return chinese
	}
	return western
}
