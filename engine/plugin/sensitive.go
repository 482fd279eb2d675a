package plugin

import (
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/option"
)

// Sensitive reports whether an option of a plugin holds a secret; the parts of key, joined by dots, lead
// into nested options. Plugin names match case-insensitively, as in job files. A jar marks no secrets, and may be
// installed only elsewhere, so the key alone decides for hosted and unknown plugins.
func Sensitive(name, key string) bool {
	known := name == ""
	for _, kind := range []string{"source", "transform", "sink"} {
		spec := FindSpec(kind, name)
		if spec == nil {
			continue
		}
		known = true
		if secretIn(spec.Options, key) || (spec.Open && looksSecret(key)) {
			return true
		}
	}
	return !known && looksSecret(key)
}

// loginKey matches the keys of SeaTunnel's connectors that hold a login without saying so.
var loginKey = lazyregexp.New(`(?i)(auth\.params|jaas\.config|kerberos_ticket|webhooks_url|authorization_code|dsn|[._-]pass)$`)

func looksSecret(key string) bool { return secret.IsName(key) || loginKey.MatchString(key) }

// secretIn looks for key among options, whose own keys may hold dots.
func secretIn(options []option.Option, key string) bool {
	for i := range options {
		o := &options[i]
		for _, name := range append([]string{o.Key}, o.Aliases...) {
			if key == name && o.Sensitive {
				return true
			}
			if rest, ok := strings.CutPrefix(key, name+"."); ok && (o.Secret(rest) || secretIn(o.Fields, rest)) {
				return true
			}
		}
	}
	return false
}
