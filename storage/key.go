package storage

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Key describes a configuration key of a storage. Parsing, validation and the manual use it.
type Key struct {
	Name      string
	Doc       string
	Default   string // "" for none
	Example   string // for messages and the manual
	Required  bool
	Sensitive bool
	Aliases   []string // other names of the key
	NoEffect  string   // why the key is accepted but changes nothing; "" for keys that do something
}

// Matches reports whether a name given by the user belongs to the key. A Name that ends in * stands for all longer names.
func (k Key) Matches(name string) bool {
	if prefix, isPattern := strings.CutSuffix(k.Name, "*"); isPattern {
		return name != k.Name && name != prefix && strings.HasPrefix(name, prefix)
	}
	return name == k.Name || slices.Contains(k.Aliases, name)
}

// KeyError is an invalid value of a key. It never contains a sensitive value.
type KeyError struct {
	Key     string
	Problem string
}

// Error is the text for users.
func (e *KeyError) Error() string { return e.Key + ": " + e.Problem }

// Redact hides the user and password in an address, for messages. No key accepts them, but users
// may write them.
func Redact(address string) string {
	scheme, rest, ok := strings.Cut(address, "://")
	if !ok {
		scheme, rest = "", address
	} else {
		scheme += "://"
	}
	host, path, slash := strings.Cut(rest, "/")
	if at := strings.LastIndexByte(host, '@'); at >= 0 {
		host = "***" + host[at:]
	}
	if slash {
		host += "/"
	}
	return scheme + host + path
}

// Values are the values of a list of keys. It collects errors instead of returning the first one.
type Values struct {
	given  map[string]string // by name of the key
	used   map[string]bool   // known names, as given by the user
	errors []error
}

// ReadKeys reads the values of keys from given, by their names or aliases, and records missing
// ones. Whitespace around a value is ignored.
func ReadKeys(keys []Key, given map[string]string) *Values {
	v := &Values{given: map[string]string{}, used: map[string]bool{}}
	for _, k := range keys {
		value := ""
		for _, name := range append([]string{k.Name}, k.Aliases...) {
			text, ok := given[name]
			if ok {
				v.used[name] = true
			}
			if value == "" {
				value = strings.TrimSpace(text)
			}
		}
		switch {
		case value != "":
		case k.Required:
			problem := "missing"
			if k.Example != "" {
				problem += "; for example " + k.Example
			}
			v.errors = append(v.errors, &KeyError{k.Name, problem})
		default:
			value = k.Default
		}
		v.given[k.Name] = value
	}
	return v
}

// Errors returns the errors found so far, nil if there are none.
func (v *Values) Errors() []error { return v.errors }

// Known reports whether a name given by the user belongs to one of the keys.
func (v *Values) Known(name string) bool { return v.used[name] }

// MarkKnown makes a name given by the user known although no key has it.
func (v *Values) MarkKnown(name string) { v.used[name] = true }

// Fail records an error of a key.
func (v *Values) Fail(key, format string, args ...any) {
	v.errors = append(v.errors, &KeyError{key, fmt.Sprintf(format, args...)})
}

// String returns the value of a key, "" if it has none.
func (v *Values) String(key string) string { return v.given[key] }

// Bool returns the value of a key, false if it has none.
func (v *Values) Bool(key string) bool {
	switch text := strings.ToLower(v.given[key]); text {
	case "true":
		return true
	case "", "false":
		return false
	default:
		v.Fail(key, "expected true or false, got %q", text)
		return false
	}
}

// OneOf returns the value of a key in lower case. A value must be one of the choices.
func (v *Values) OneOf(key string, choices ...string) string {
	text := strings.ToLower(v.given[key])
	if slices.Contains(choices, text) {
		return text
	}
	if text != "" {
		v.Fail(key, "expected one of %s, got %q", strings.Join(choices, ", "), text)
	}
	return ""
}

// Endpoint returns the URL of a server without a path, "" if the key has no value. If the value has
// no scheme, secureKey chooses https.
func (v *Values) Endpoint(key, secureKey string) string {
	scheme := "http://"
	if v.Bool(secureKey) {
		scheme = "https://"
	}
	text := v.String(key)
	if text == "" {
		return ""
	}
	if !strings.Contains(text, "://") {
		text = scheme + text
	}
	u, err := url.Parse(text)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || u.User != nil {
		v.Fail(key, "expected a host or an http or https address, got %q", Redact(v.String(key)))
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// Size returns a number of bytes, written as in Hadoop: 8388608, 8M, 1G (powers of 1024).
func (v *Values) Size(key string, low, high int64) int64 {
	text := strings.TrimSuffix(strings.ToUpper(v.given[key]), "B")
	shift := 0
	if n := len(text); n > 0 {
		if i := strings.IndexByte("KMGT", text[n-1]); i >= 0 {
			shift, text = 10*(i+1), text[:n-1]
		}
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 || n > high>>shift || n<<shift < low {
		v.Fail(key, "expected a size from %s to %s, got %q", sizeText(low), sizeText(high), v.given[key])
		return low
	}
	return n << shift
}

func sizeText(n int64) string {
	for i, unit := range []string{"G", "M", "K"} {
		if shift := 30 - 10*i; n>>shift<<shift == n && n != 0 {
			return strconv.FormatInt(n>>shift, 10) + unit
		}
	}
	return strconv.FormatInt(n, 10)
}
