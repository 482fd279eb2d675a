package kafka

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/plugin"
)

// secure adds encryption and login, as security.protocol and the properties of TLS and SASL say.
func (c *connection) secure(job plugin.Job) error {
	const key = "security.protocol"
	protocol := strings.ToUpper(cmp.Or(c.config.text(key), "PLAINTEXT"))
	if !slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, protocol) {
		return c.config.problem(key, "", "it must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, not %q", protocol)
	}
	c.login = strings.HasPrefix(protocol, "SASL_")
	c.encrypted = strings.HasSuffix(protocol, "SSL")
	for _, name := range slices.Sorted(maps.Keys(c.config.given)) {
		switch {
		case !c.login && strings.HasPrefix(name, "sasl."):
			c.config.warn(name, "it needs security.protocol = SASL_SSL or SASL_PLAINTEXT", "has no effect")
		case !c.encrypted && strings.HasPrefix(name, "ssl.") && c.config.text(name) != "":
			c.config.warn(name, "it needs security.protocol = SSL or SASL_SSL", "has no effect")
		}
	}
	if c.encrypted {
		tls, err := c.tls(job)
		if err != nil {
			return err
		}
		c.tlsConfig = tls
	}
	if c.login {
		mechanism, err := c.mechanism(job)
		if err != nil {
			return err
		}
		c.options = append(c.options, kgo.SASL(mechanism))
	}
	return nil
}
