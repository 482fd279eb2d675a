package jdbcurl

import (
	"fmt"
	"strings"
	"testing"
)

func show(t *Target) string {
	out := fmt.Sprintf("%s %v %q", t.Product, t.Hosts, t.Database)
	add := func(name, value string) {
		if value != "" {
			out += " " + name + "=" + value
		}
	}
	add("user", t.User)
	add("password", t.Password)
	add("tls", strings.TrimSuffix(t.TLS.Mode, "prefer"))
	add("ca", t.TLS.CA)
	add("schemas", strings.Join(t.Schemas, ","))
	add("attributes", t.Attributes)
	if t.Connect > 0 {
		add("connect", t.Connect.String())
	}
	if t.Zone != nil {
		add("zone", t.Zone.String())
	}
	add("unknown", strings.Join(t.Unknown, ","))
	return out
}

func TestURLsAsPeopleHaveThem(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"jdbc:postgresql://pg-1:5432/warehouse":                                             `PostgreSQL [pg-1:5432] "warehouse"`,
		"JDBC:PostgreSQL://pg-1/Warehouse?ApplicationName=x":                                `PostgreSQL [pg-1:5432] "Warehouse"`,
		"jdbc:postgresql:shop":                                                              `PostgreSQL [localhost:5432] "shop"`,
		"jdbc:postgresql://a,b:5433/d?targetServerType=primary&connectTimeout=5":            `PostgreSQL [a:5432 b:5433] "d" attributes=primary connect=5s`,
		"jdbc:postgresql://[::1]:5433/d":                                                    `PostgreSQL [[::1]:5433] "d"`,
		"jdbc:postgresql://h/d?currentSchema=sales,\"Old\"&stringtype=unspecified":          `PostgreSQL [h:5432] "d" schemas=sales,Old`,
		"jdbc:postgresql://h/d?ssl=true&sslrootcert=/etc/ca.pem":                            `PostgreSQL [h:5432] "d" tls=verify-full ca=/etc/ca.pem`,
		"jdbc:postgresql://h/d?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory": `PostgreSQL [h:5432] "d" tls=require`,
		"jdbc:mysql://mysql-1:3306/shop?useSSL=false&serverTimezone=GMT%2B8":                `MySQL [mysql-1:3306] "shop" tls=disable zone=GMT+8`,
		"jdbc:mysql://db/shop?useUnicode=true&amp;characterEncoding=utf-8&amp;useSSL=false": `MySQL [db:3306] "shop" tls=disable`,
		" jdbc:mysql://u:p%40ss@db/my%20shop?connectTimeout=5000 ":                          `MySQL [db:3306] "my shop" user=u password=p@ss connect=5s`,
		"jdbc:mysql://db/?serverTimezone=Asia/Shanghai&allowLoadLocalInfile=false":          `MySQL [db:3306] "" zone=Asia/Shanghai`,
		"jdbc:mysql://db/s?characterEncoding=GBK&foo=1":                                     `MySQL [db:3306] "s" unknown=characterEncoding,foo`,
		"jdbc:mariadb://db/s?sslMode=verify-full&serverSslCert=/ca.pem":                     `MariaDB [db:3306] "s" tls=verify-full ca=/ca.pem`,
		"jdbc:mysql:loadBalance://a,b:3307/s":                                               `MySQL [a:3306 b:3307] "s"`,
		"jdbc:mariadb:replication://a,b/s":                                                  `MariaDB [a:3306 b:3306] "s"`,
		"jdbc:oceanbase://ob:2883/test?rewriteBatchedStatements=true":                       `OceanBase [ob:2883] "test"`,
		"jdbc:pivotal:greenplum://gp:5432;DatabaseName=dw;User=u":                           `Greenplum [gp:5432] "dw" user=u`,
		"jdbc:redshift://c.eu.redshift.amazonaws.com/dev":                                   `Redshift [c.eu.redshift.amazonaws.com:5439] "dev"`,
	} {
		got, ok, err := Parse(text, nil)
		if err != nil || !ok || show(got) != want {
			t.Errorf("%s\n got  %v, %v\n want %s", text, got, err, want)
			if got != nil {
				t.Log(show(got))
			}
		}
	}
	for _, text := range []string{"", "jdbc:sqlite:/x.db", "jdbc:oracle:thin:@h:1521:x", "postgresql://h/d"} {
		if _, ok, err := Parse(text, nil); ok || err != nil {
			t.Errorf("%q: %t, %v", text, ok, err)
		}
	}
}

func TestPropertiesTakePrecedence(t *testing.T) {
	t.Parallel()
	got, _, err := Parse("jdbc:mysql://h/d?useSSL=false&tinyInt1isBit=true", map[string]string{"usessl": "true", "requireSSL": "true", "tinyInt1isBit": "false"})
	if err != nil || got.TLS.Mode != "require" || got.TinyIsBit {
		t.Errorf("%+v, %v", got, err)
	}
}

// The messages say what is wrong, and never show a password.
func TestMistakes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"jdbc:mysql:db":                                 "names no host",
		"jdbc:mysql://u:secret/x@h/d":                   "contains / or ?",
		"jdbc:mysql://u:secret@h:99999/d":               `"99999" is not a valid port`,
		"jdbc:mysql://u:secret%@h/d":                    "invalid escape",
		"jdbc:mysql://address=(host=a)(port=1)/d":       "write host:port",
		"jdbc:mysql://h/d?allowLoadLocalInfile=true":    "can read files or run code",
		"jdbc:mysql://h/d?autoDeserialize=yes&a=secret": "autoDeserialize is not allowed",
		"jdbc:postgresql://h/d?socketFactory=org.springframework.context.support.ClassPathXmlApplicationContext": "socketFactory is not allowed",
		"jdbc:mysql://h/d?trustCertificateKeyStoreUrl=file:/x.jks":                                               "as PEM",
		"jdbc:mysql://h/d?connectTimeout=soon":                                                                   "milliseconds for MySQL",
		"jdbc:mysql://h/d?serverTimezone=Mars":                                                                   `"Mars" is not a valid time zone`,
		"jdbc:postgresql://h/d?targetServerType=best":                                                            "is not a valid server type",
		"jdbc:postgresql://h/d?password=secret%zz":                                                               "invalid escape",
	} {
		_, ok, err := Parse(text, nil)
		if !ok || err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

// A misspelt value must not leave the connection unencrypted or unverified.
func TestInvalidTLSValuesAreRejected(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ url, key, value, want string }{
		{"jdbc:postgresql://h/d", "sslmode", "verify_ful", "require, verify-ca and verify-full"},
		{"jdbc:postgresql://h/d", "sslmode", "", "require, verify-ca and verify-full"},
		{"jdbc:postgresql://h/d", "sslmode", "true", "require, verify-ca and verify-full"},
		{"jdbc:postgresql://h/d", "sslmode", "require;password=secret", "require, verify-ca and verify-full"},
		{"jdbc:postgresql://h/d", "ssl", "require", "true and false"},
		{"jdbc:mysql://h/d", "sslMode", "REQIURED", "VERIFY_CA and VERIFY_IDENTITY"},
		{"jdbc:mysql://h/d", "useSSL", "ture", "true and false"},
		{"jdbc:mysql://h/d", "requireSSL", "always", "true and false"},
		{"jdbc:mysql://h/d", "verifyServerCertificate", "y", "true and false"},
		{"jdbc:mariadb://h/d", "sslMode", "verify", "trust, verify-ca and verify-full"},
		{"jdbc:mariadb://h/d", "disableSslHostnameVerification", "never", "true and false"},
	} {
		_, _, inURL := Parse(c.url+"?"+c.key+"="+c.value, nil)
		_, _, asProperty := Parse(c.url, map[string]string{c.key: c.value})
		for _, err := range []error{inURL, asProperty} {
			if text := fmt.Sprint(err); !strings.Contains(text, c.key) || !strings.Contains(text, c.want) || strings.Contains(text, "secret") {
				t.Errorf("%s, %s=%s: %v, want %s", c.url, c.key, c.value, err, c.want)
			}
		}
	}
	for text, want := range map[string]string{
		"jdbc:mysql://h/d?requireSSL=yes":            "require",
		"jdbc:mysql://h/d?useSSL=NO":                 "disable",
		"jdbc:mysql://h/d?verifyServerCertificate=1": "verify-ca",
		"jdbc:mariadb://h/d?sslMode=true":            "verify-full",
		"jdbc:postgresql://h/d?ssl":                  "verify-full",
	} {
		if got, _, err := Parse(text, nil); err != nil || got.TLS.Mode != want {
			t.Errorf("%s: %+v, %v, want %s", text, got, err, want)
		}
	}
}

func TestProducts(t *testing.T) {
	t.Parallel()
	if p, ok := MySQL.Named("starrocks"); !ok || p != StarRocks {
		t.Error(p, ok)
	}
	if _, ok := MySQL.Named("redshift"); ok {
		t.Error("Redshift does not speak MySQL")
	}
	if !MySQL.DriverOf("org.mariadb.jdbc.Driver") || PostgreSQL.DriverOf("com.mysql.cj.jdbc.Driver") {
		t.Error("drivers are confused")
	}
}

func FuzzParse(f *testing.F) {
	f.Add("jdbc:postgresql://u:p@[::1]:5432,b/d?a=b&c", "serverTimezone", "+8")
	f.Add("jdbc:pivotal:greenplum://h;DatabaseName=d", "socketTimeout", "1")
	f.Fuzz(func(t *testing.T, text, key, value string) {
		got, ok, err := Parse(text, map[string]string{key: value})
		if ok && err == nil && len(got.Hosts) == 0 {
			t.Errorf("%q has no host", text)
		}
	})
}
