package sftpfile

import (
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"seikan/engine/jobfile/option"
)

// negotiable returns the library's default and secure algorithms, followed by the weak ones that the job allows.
func negotiable(opts *option.Values) (ssh.Config, error) {
	var c ssh.Config
	c.SetDefaults()
	secure := ssh.SupportedAlgorithms()
	weak := ssh.InsecureAlgorithms()
	allowed := opts.List(legacy)
	extend := func(list, secure, weak []string) []string {
		for _, name := range slices.Concat(secure, weak) {
			if !slices.Contains(list, name) && (slices.Contains(secure, name) || slices.Contains(allowed, name)) {
				list = append(slices.Clip(list), name)
			}
		}
		return list
	}
	c.KeyExchanges = extend(c.KeyExchanges, secure.KeyExchanges, weak.KeyExchanges)
	c.Ciphers = extend(c.Ciphers, secure.Ciphers, weak.Ciphers)
	c.MACs = extend(c.MACs, secure.MACs, weak.MACs)
	for _, name := range allowed {
		if !slices.Contains(slices.Concat(c.KeyExchanges, c.Ciphers, c.MACs), name) {
			return c, opts.Problem(legacy, weakAlgorithms(), "unsupported algorithm %q", name)
		}
	}
	return c, nil
}

func weakAlgorithms() string {
	weak := ssh.InsecureAlgorithms()
	return strings.Join(slices.Concat(weak.KeyExchanges, weak.Ciphers, weak.MACs), ", ")
}
