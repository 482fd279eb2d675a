//go:build databases || cdc

package differential

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// class says how the text of a value is understood.
type class int

const (
	null class = iota
	text
	binary
	bits
	number
	float
	temporal
	document
	list
)

// value is a value in a form that all databases share.
type value struct {
	class    class
	text     string
	bits     int     // 32 for a real, which has its own shortest text in a list
	elements []value // of a list
	printed  string  // by the client; within one product, this must be equal
}

func (v value) String() string {
	if v.class == null {
		return "NULL"
	}
	return fmt.Sprintf("%.150q", v.printed)
}

// means reports whether a value in another product has the meaning of the source's value v.
func (v value) means(copied value) bool {
	switch {
	case v.class == null || copied.class == null:
		return v.class == copied.class
	case v.text == copied.text:
		return true
	case v.class == bits && copied.class == number:
		return new(big.Int).SetBytes([]byte(v.text)).String() == copied.text
	case v.class == float && copied.class == float:
		return sameFloat(v.text, copied.text, 64)
	case v.class == number || v.class == float:
		return sameNumber(v.text, copied.text)
	case v.class == temporal || copied.class == temporal:
		return moment(v.text) == moment(copied.text)
	case v.class == document || (copied.class == document && v.class != list):
		a, aOK := parseJSON(v.text)
		b, bOK := parseJSON(copied.text)
		return aOK && bOK && sameJSON(a, b)
	case v.class == list:
		parsed, ok := parseJSON(copied.text)
		return ok && v.meansJSON(parsed)
	}
	return false
}

// meansJSON is means for a list or its element.
func (v value) meansJSON(copied any) bool {
	switch x := copied.(type) {
	case []any:
		return v.elements != nil && slices.EqualFunc(v.elements, x, value.meansJSON)
	case bool:
		return v.printed == strconv.FormatBool(x)[:1]
	case json.Number:
		if v.class == float {
			return sameFloat(v.text, string(x), cmp.Or(v.bits, 64))
		}
		return v.class == number && sameNumber(v.text, string(x))
	case string:
		if v.class == binary {
			return base64.StdEncoding.EncodeToString([]byte(v.text)) == x
		}
		return v.means(value{class: text, text: x})
	}
	return copied == nil && v.class == null
}

// sameNumber compares exactly. A floating-point number stands for its shortest text, and zero has no sign.
func sameNumber(a, b string) bool {
	x, xOK := new(big.Rat).SetString(a)
	y, yOK := new(big.Rat).SetString(b)
	if xOK && yOK {
		return x.Cmp(y) == 0
	}
	special := strings.NewReplacer("+", "", "inity", "")
	return special.Replace(a) == special.Replace(b)
}

func sameFloat(a, b string, bits int) bool {
	x, xErr := strconv.ParseFloat(a, bits)
	y, yErr := strconv.ParseFloat(b, bits)
	return xErr == nil && yErr == nil && x == y
}

var momentText = regexp.MustCompile(`^(?:([+-]?\d+)-(\d\d)-(\d\d))?[ T]?(?:(\d\d):(\d\d)(?::(\d\d))?(\.\d+)?)?(?:Z|([+-]\d\d)(?::(\d\d))?)?( BC)?$`)

// durationText matches the times of MySQL that are no time of day.
var durationText = regexp.MustCompile(`^((?:-\d+|2[4-9]|[3-9]\d|\d{3}):\d\d:\d\d)(\.\d+)?$`)

// moment returns one text for the forms of a date or time in UTC. An invalid one stays as it is.
func moment(s string) string {
	if m := durationText.FindStringSubmatch(s); m != nil {
		return m[1] + strings.TrimRight(m[2], ".0")
	}
	m := momentText.FindStringSubmatch(s)
	if m == nil || s == "" {
		return s
	}
	n := mapped(m, func(digits string) int {
		i, _ := strconv.Atoi(digits)
		return i
	})
	if m[1] == "" {
		n[2], n[3] = 1, 1
	}
	if m[10] != "" {
		n[1] = 1 - n[1]
	}
	if strings.HasPrefix(m[8], "-") {
		n[9] = -n[9]
	}
	at := time.Date(n[1], time.Month(n[2]), n[3], n[4], n[5], n[6], 0, time.FixedZone("", n[8]*3600+n[9]*60))
	if int(at.Month()) != n[2] || at.Day() != n[3] {
		return s
	}
	return at.UTC().Format(time.DateTime) + strings.TrimRight(m[7], ".0")
}

func parseJSON(s string) (parsed any, ok bool) {
	d := json.NewDecoder(strings.NewReader(s))
	d.UseNumber()
	err := d.Decode(&parsed)
	return parsed, err == nil && !d.More()
}

func sameJSON(a, b any) bool {
	switch x := a.(type) {
	case []any:
		y, ok := b.([]any)
		return ok && slices.EqualFunc(x, y, sameJSON)
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && maps.EqualFunc(x, y, sameJSON)
	case json.Number:
		y, ok := b.(json.Number)
		return ok && sameNumber(string(x), string(y))
	}
	return a == b
}
