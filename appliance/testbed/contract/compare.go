package contract

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Equal compares two sequences of JSON values, in any order. Other spellings of a number, a time or bytes are equal.
func Equal(got, want string) error { return compare(got, want, false) }

func compare(gotText, wantText string, repeats bool) error {
	got, invalid := canonicalRows(gotText)
	want, err := canonicalRows(wantText)
	if repeats {
		got = slices.Compact(got)
	}
	if err = cmp.Or(invalid, err); err != nil || slices.Equal(got, want) {
		return err
	}
	i := 0
	for i < min(len(got), len(want)) && got[i] == want[i] {
		i++
	}
	return fmt.Errorf("the rows differ: got %d, want %d; first\n got %s\nwant %s", len(got), len(want), append(got, "")[i], append(want, "")[i])
}

func canonicalRows(text string) (rows []string, _ error) {
	in := json.NewDecoder(strings.NewReader(text))
	for in.UseNumber(); in.More(); {
		var row any
		if err := in.Decode(&row); err != nil {
			return nil, fmt.Errorf("%w in %.300s", err, text)
		}
		rows = append(rows, fmt.Sprint(canonical(row)))
	}
	slices.Sort(rows)
	return rows, nil
}

var longDecimal = regexp.MustCompile(`^-?\d{16,}\.\d+$`)

// canonical leaves out the null members of objects.
func canonical(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for name := range v {
			v[name] = canonical(v[name])
			if v[name] == nil {
				delete(v, name)
			}
		}
	case []any:
		for i := range v {
			v[i] = canonical(v[i])
		}
	case json.Number:
		number, _ := new(big.Rat).SetString(string(v))
		return number.RatString()
	case string:
		if longDecimal.MatchString(v) {
			return canonical(json.Number(v))
		}
		if at, err := time.Parse(time.RFC3339Nano, v); err == nil {
			return at.UTC().String()
		}
		if raw, err := hex.DecodeString(strings.TrimPrefix(v, `\x`)); err == nil && strings.HasPrefix(v, `\x`) {
			v = base64.StdEncoding.EncodeToString(raw)
		}
		return strconv.Quote(v)
	}
	return value
}
