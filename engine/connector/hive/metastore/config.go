package metastore

import (
	"cmp"
	"errors"
	"net"
	"net/url"
	"strings"
)

// Config has the addresses of a metastore and the login. The caller checks that the job may read the files.
type Config struct {
	// URIs are "thrift://host:port", separated by commas. They are tried in this order.
	URIs string
	// User is who the server acts as without Kerberos. Default: HADOOP_USER_NAME, then the user of the process.
	User string
	// Principal, "user@REALM", and Keytab are the Kerberos login. Krb5 defaults to KRB5_CONFIG, then /etc/krb5.conf.
	Principal, Keytab, Krb5 string
	// Site has settings of hive-site.xml and core-site.xml. These are used: hive.metastore.uris (if URIs is empty),
	// hive.metastore.sasl.enabled (default: whether there is a Principal), hive.metastore.kerberos.principal (default:
	// hive/_HOST) and hadoop.rpc.protection (default: what the server offers).
	Site map[string]string
}

// setting returns a setting under its name in Hive or in the standalone metastore.
func (c Config) setting(name string) string {
	return cmp.Or(c.Site["metastore."+name], c.Site["hive.metastore."+name])
}

func (c Config) usesKerberos() bool {
	if enabled := c.setting("sasl.enabled"); enabled != "" {
		return strings.EqualFold(enabled, "true")
	}
	return c.Principal != ""
}

func (c Config) check() error {
	switch {
	case c.usesKerberos() && (c.Principal == "" || c.Keytab == ""):
		return errors.New("a Kerberos login to the metastore needs both kerberos_principal and kerberos_keytab_path")
	case strings.EqualFold(c.setting("use.SSL"), "true"):
		return errors.New("hive.metastore.use.SSL is not supported; use Kerberos with hadoop.rpc.protection = privacy")
	}
	return nil
}

func (c Config) addresses() (addresses []string, err error) {
	for uri := range strings.SplitSeq(cmp.Or(c.URIs, c.setting("thrift.uris"), c.setting("uris")), ",") {
		u, err := url.Parse(strings.TrimSpace(uri))
		if err != nil || u.Scheme != "thrift" || u.Hostname() == "" || u.User != nil || strings.Trim(u.Path, "/") != "" {
			return nil, errors.New("the metastore's address must be thrift://host:port, or several of them separated by commas")
		}
		addresses = append(addresses, net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "9083")))
	}
	return addresses, nil
}
