package builtin

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/connection"
	"seikan/engine/plugin"
)

// directing matches the keys of options that may decide where a login is sent, or who can read it on its way.
var directing = regexp.MustCompile(`(?i)(^|[._-])(urls?|uri|hosts?|hostname|port|proxy|endpoint|nodes|servers|tls|ssl|truststore)($|[._-])`)

// A job that could set one of these options could send the secrets of a connection to a host of its choice.
func TestAJobCannotRedirectAConnection(t *testing.T) {
	t.Parallel()
	for _, kind := range connection.Types() {
		for _, spec := range slices.Concat(plugin.Specs("source"), plugin.Specs("sink")) {
			if cmp.Or(spec.ConnectionOf, spec.Name) != kind.Name {
				continue
			}
			for _, o := range spec.Options {
				if o.NoEffect != "" || (kind.Find(o.Key) == nil && !directing.MatchString(o.Key)) {
					continue
				}
				for _, key := range append([]string{o.Key}, o.Aliases...) {
					block := conf.ObjectOf(option.ConnectionKey, "shop", key, "elsewhere")
					if _, err := spec.Connect(block, kind, conf.ObjectOf()); err == nil || !strings.Contains(err.Error(), "cannot be set together") {
						t.Errorf("%s %s, option %s: %v", spec.Kind, spec.Name, key, err)
					}
				}
			}
		}
	}
}
