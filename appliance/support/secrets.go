package support

import (
	"encoding/base64"
	"os"
	"strconv"
	"strings"

	"seikan/appliance/config"
	"seikan/engine/foundation/keyring"
	"seikan/engine/jobfile/job"
	"seikan/storage/open"
)

// Secrets returns the values of a configuration that must not be shown.
func Secrets(c *config.Config) (out []string) {
	for _, s := range []config.Storage{c.Checkpoint.Storage, c.MapStore.Storage} {
		for _, k := range open.Keys(s.Kind) {
			for _, name := range append([]string{k.Name}, k.Aliases...) {
				if k.Sensitive {
					out = append(out, s.Keys[name])
				}
			}
		}
	}
	for _, v := range c.EventReport.Headers {
		out = append(out, v)
	}
	out = append(out, c.Audit.URL, c.Audit.Secret)
	for _, v := range c.Audit.Headers {
		out = append(out, v)
	}
	out = append(out, c.SSO.OIDC.ClientSecret, c.SSO.LDAP.BindPassword, c.HTTP.BasicAuth.Password)
	if file, err := os.ReadFile(c.ClusterKeyFile); err == nil {
		out = append(out, string(file))
		if ring, err := keyring.Parse(file); err == nil && keyring.IsList(file) {
			for _, key := range ring {
				out = append(out, string(key), base64.StdEncoding.EncodeToString(key))
			}
		}
	}
	for _, s := range c.Explain() { // the values that it masks, from the files
		if !strings.Contains(s.Value, job.Masked) {
			continue
		}
		path, number, _ := strings.Cut(s.From, ":")
		n, err := strconv.Atoi(number)
		text, rerr := os.ReadFile(path)
		lines := strings.Split(string(text), "\n")
		if err != nil || rerr != nil || n < 1 || n > len(lines) {
			continue
		}
		if _, v, ok := strings.Cut(lines[n-1], ":"); ok && s.Value == job.Masked {
			out = append(out, strings.Trim(strings.TrimSpace(v), `"'`))
		}
	}
	return out
}
