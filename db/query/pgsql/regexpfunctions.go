package pgsql

import (
	"database/sql/driver"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"
)

var regexpFunctions = map[string]scalar{
	"regexp": {2, 3, func(a []driver.Value) (driver.Value, error) {
		r, err := compile(textOf(a[1]), a[2:])
		if err != nil {
			return nil, err
		}
		return r.MatchString(textOf(a[0])), nil
	}, false},
	"similar": {2, 3, func(a []driver.Value) (driver.Value, error) {
		r, err := compile("^(?:"+strings.NewReplacer("%", ".*", "_", ".").Replace(textOf(a[1]))+")$", nil)
		if err != nil {
			return nil, err
		}
		return r.MatchString(textOf(a[0])), nil
	}, false},
	"regexp_part": {2, 2, func(a []driver.Value) (driver.Value, error) {
		r, err := compile(textOf(a[1]), nil)
		if err != nil {
			return nil, err
		}
		if found := r.FindStringSubmatch(textOf(a[0])); found != nil {
			return found[min(1, len(found)-1)], nil
		}
		return nil, nil
	}, false},
	"regexp_replace": {3, 4, regexpReplace, false},
	"regexp_match": {2, 3, func(a []driver.Value) (driver.Value, error) {
		r, err := compile(textOf(a[1]), a[2:])
		if err != nil {
			return nil, err
		}
		found := r.FindStringSubmatch(textOf(a[0]))
		if found == nil {
			return nil, nil
		}
		if len(found) > 1 {
			found = found[1:]
		}
		return arrayOf(found), nil
	}, false},
	"regexp_split": {2, 3, func(a []driver.Value) (driver.Value, error) {
		r, err := compile(textOf(a[1]), a[2:])
		if err != nil {
			return nil, err
		}
		return arrayOf(r.Split(textOf(a[0]), -1)), nil
	}, false},
	"regexp_count": {2, 2, func(a []driver.Value) (driver.Value, error) {
		r, err := compile(textOf(a[1]), nil)
		if err != nil {
			return nil, err
		}
		return int64(len(r.FindAllStringIndex(textOf(a[0]), -1))), nil
	}, false},
}

var (
	compiledMu sync.Mutex
	compiled   = map[string]*regexp.Regexp{}
)

// compile compiles a regular expression once. The last argument of functions has flags, such as i.
func compile(pattern string, flags []driver.Value) (*regexp.Regexp, error) {
	if len(flags) > 0 {
		if f := strings.Trim(textOf(flags[0]), "gcn"); f != "" {
			pattern = "(?" + f + ")" + pattern
		}
	}
	compiledMu.Lock()
	defer compiledMu.Unlock()
	if r := compiled[pattern]; r != nil {
		return r, nil
	}
	r, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("invalid regular expression: %w", err)
	}
	if len(compiled) > 100 {
		clear(compiled)
	}
	compiled[pattern] = r
	return r, nil
}

var backReference = regexp.MustCompile(`\\([0-9&])`)

func regexpReplace(a []driver.Value) (driver.Value, error) {
	r, err := compile(textOf(a[1]), a[3:])
	if err != nil {
		return nil, err
	}
	s := textOf(a[0])
	to := strings.ReplaceAll(textOf(a[2]), "$", "$$")
	to = strings.ReplaceAll(backReference.ReplaceAllString(to, "$${$1}"), "${&}", "${0}")
	if len(a) > 3 && strings.Contains(textOf(a[3]), "g") {
		return r.ReplaceAllString(s, to), nil
	}
	at := r.FindStringSubmatchIndex(s)
	if at == nil || !utf8.ValidString(s) {
		return s, nil
	}
	return s[:at[0]] + string(r.ExpandString(nil, to, s, at)) + s[at[1]:], nil
}
