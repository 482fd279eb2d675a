package jdbcurl

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Product is a database that speaks the protocol of PostgreSQL or of MySQL.
type Product string

// The databases. Those that share the URLs of another one are chosen by compatible_mode or dialect.
const (
	PostgreSQL  Product = "PostgreSQL"
	Greenplum   Product = "Greenplum"
	Redshift    Product = "Redshift"
	CockroachDB Product = "CockroachDB"
	OpenGauss   Product = "openGauss"
	Kingbase    Product = "Kingbase"
	MySQL       Product = "MySQL"
	MariaDB     Product = "MariaDB"
	TiDB        Product = "TiDB"
	OceanBase   Product = "OceanBase"
	Doris       Product = "Doris"
	StarRocks   Product = "StarRocks"
)

// scheme is the start of a database's URLs.
type scheme struct {
	prefix  string
	product Product
	port    int
	drivers []string
}

var schemes = []scheme{
	{"jdbc:postgresql:", PostgreSQL, 5432, []string{"org.postgresql.Driver"}},
	{"jdbc:pivotal:greenplum:", Greenplum, 5432, []string{"com.pivotal.jdbc.GreenplumDriver"}},
	{"jdbc:redshift:", Redshift, 5439, []string{"com.amazon.redshift.jdbc42.Driver", "com.amazon.redshift.jdbc.Driver", "com.amazon.redshift.Driver"}},
	{"jdbc:opengauss:", OpenGauss, 5432, []string{"org.opengauss.Driver", "com.huawei.opengauss.jdbc.Driver"}},
	{"jdbc:kingbase8:", Kingbase, 54321, []string{"com.kingbase8.Driver"}},
	{"jdbc:mysql:", MySQL, 3306, []string{"com.mysql.cj.jdbc.Driver", "com.mysql.jdbc.Driver"}},
	{"jdbc:mariadb:", MariaDB, 3306, []string{"org.mariadb.jdbc.Driver"}},
	{"jdbc:tidb:", TiDB, 4000, nil},
	{"jdbc:oceanbase:", OceanBase, 2881, []string{"com.oceanbase.jdbc.Driver", "com.alipay.oceanbase.jdbc.Driver"}},
}

// MySQLProtocol reports whether the database speaks the protocol of MySQL, not that of PostgreSQL.
func (p Product) MySQLProtocol() bool {
	return slices.Contains([]Product{MySQL, MariaDB, TiDB, OceanBase, Doris, StarRocks}, p)
}

// Prefixes returns how URLs of the databases start.
func Prefixes() []string {
	out := make([]string, len(schemes))
	for i, s := range schemes {
		out[i] = s.prefix
	}
	return out
}

func schemeOf(url string) (scheme, bool) {
	for _, s := range schemes {
		if len(url) >= len(s.prefix) && strings.EqualFold(url[:len(s.prefix)], s.prefix) {
			return s, true
		}
	}
	return scheme{}, false
}

// Products has all databases.
var Products = []Product{PostgreSQL, Greenplum, Redshift, CockroachDB, OpenGauss, Kingbase, MySQL, MariaDB, TiDB, OceanBase, Doris, StarRocks}

// Named returns the database that speaks like this one and has the given name, ignoring case.
func (p Product) Named(name string) (Product, bool) {
	for _, other := range Products {
		if strings.EqualFold(name, string(other)) && other.MySQLProtocol() == p.MySQLProtocol() {
			return other, true
		}
	}
	return p, strings.EqualFold(name, "postgres") && !p.MySQLProtocol()
}

// Mode returns the database that the option compatible_mode means, ignoring case, for a URL of this one.
func (p Product) Mode(name string) (Product, error) {
	switch {
	case p == OceanBase && strings.EqualFold(name, "mysql"), !p.MySQLProtocol() && strings.EqualFold(name, "postgresLow"):
		return p, nil
	case strings.EqualFold(name, "oracle"):
		return p, errors.New("the Oracle mode is not supported with this URL; use one of OceanBase")
	}
	if other, ok := p.Named(name); ok {
		return other, nil
	}
	var names []string
	for _, other := range Products {
		if other.MySQLProtocol() == p.MySQLProtocol() {
			names = append(names, string(other))
		}
	}
	return p, fmt.Errorf("%.40q is not valid for this URL; expected one of %s", name, strings.Join(names, ", "))
}

// DriverOf reports whether a Java driver class is one of this database, or of one with the same protocol.
func (p Product) DriverOf(class string) bool {
	return slices.ContainsFunc(schemes, func(s scheme) bool {
		return s.product.MySQLProtocol() == p.MySQLProtocol() && slices.Contains(s.drivers, class)
	})
}
