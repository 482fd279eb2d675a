// Package kerberos reads the files of a Kerberos client: krb5.conf, keytabs and ticket caches.
package kerberos

import (
	"fmt"
	"os"
	"slices"

	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/keytab"
)

// LoadKeytab reads a keytab. Its errors name the file, and have none of its content.
func LoadKeytab(path string) (*keytab.Keytab, error) {
	keys := keytab.New()
	return keys, load(path, "keytab", keys.Unmarshal)
}

// LoadCache reads a ticket cache of the type FILE. Its errors name the file, and have none of its content.
func LoadCache(path string) (*credentials.CCache, error) {
	cache := new(credentials.CCache)
	return cache, load(path, "ticket cache", cache.Unmarshal)
}

// load parses a file. For a truncated one, gokrb5 panics or returns an error that quotes the keys.
func load(path, kind string, parse func([]byte) error) (err error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	defer func() {
		if recover() != nil || err != nil {
			err = fmt.Errorf("%s is not a valid %s", path, kind)
		}
	}()
	return parse(slices.Clip(content))
}
