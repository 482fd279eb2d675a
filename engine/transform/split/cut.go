package split

import (
	"strings"

	"seikan/engine/record/javacompat/regex"
)

// cutter splits text into at most limit parts and appends them to dst. The last part has the rest of the text.
type cutter func(dst []string, text string, limit int) ([]string, error)

// plain splits at a literal separator.
func plain(separator string) cutter {
	return func(dst []string, text string, limit int) ([]string, error) {
		for len(dst) < limit-1 {
			before, after, found := strings.Cut(text, separator)
			if !found {
				break
			}
			dst, text = append(dst, before), after
		}
		return append(dst, text), nil
	}
}

// pattern splits like java.util.regex.Pattern.split: an empty match at the start does not result in an empty part.
func pattern(re *regex.Regexp) cutter {
	return func(dst []string, text string, limit int) ([]string, error) {
		matches, err := re.Find(text, 0, limit)
		if err != nil {
			return dst, err
		}
		last := 0
		for _, m := range matches {
			if m[1] == 0 {
				continue
			}
			if len(dst) == limit-1 {
				break
			}
			dst, last = append(dst, text[last:m[0]]), m[1]
		}
		return append(dst, text[last:]), nil
	}
}
