// Package jdbcurl reads JDBC URLs and driver properties of the databases that speak the protocols of PostgreSQL and MySQL.
package jdbcurl

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
)

// Host is a server.
type Host struct {
	Name string
	Port int
}

// String returns host:port.
func (h Host) String() string { return net.JoinHostPort(h.Name, strconv.Itoa(h.Port)) }

// TLS says how a connection is encrypted.
type TLS struct {
	Mode          string // disable, prefer, require, verify-ca or verify-full
	CA, Cert, Key string // PEM files
}

// Target is what a URL and the properties say.
type Target struct {
	Product        Product
	Hosts          []Host // tried in order
	Database       string
	User, Password string
	IAM            *amazon.Login // nil unless tokens of RDS replace the password, see CurrentPassword
	TLS            TLS
	Connect        time.Duration // longest wait for a connection; 0 for the default
	Socket         time.Duration // longest wait for an answer; 0 forever

	// Zone is the time zone in which local times and instants are converted; nil if the URL names none, which means UTC.
	Zone *time.Location
	// OwnSQL is set by a source that runs SQL of the job, see SessionZone.
	OwnSQL bool
	// ServerZone lets the sessions of Doris and StarRocks keep the server's time zone, unless Zone is set.
	ServerZone bool

	// Of PostgreSQL.
	Schemas     []string // search path
	Application string
	Options     string // settings of the session, as in PGOPTIONS
	Attributes  string // target_session_attrs of libpq
	// OneListTable keeps accounts from creating further tables of a dialect.List, which older nodes would not find.
	OneListTable bool

	// Of MySQL.
	ZeroDates    ZeroDates
	TinyIsBit    bool // tinyint(1) is BOOLEAN
	YearIsDate   bool
	Variables    []Variable // of each session
	MultiQueries bool       // custom_sql may have several statements
	// Coerced, unless it is nil, allows reading a tinyint(1) other than 0 as true and, unless ZeroDates is set, a zero date as null if the
	// column may be null. It is called for each such value.
	Coerced report.Reporter

	Sentinels bool // see plugin.Job
	// Rounded, unless it is nil, allows rounding a numeric of PostgreSQL to the scale of its DECIMAL. It is called for each such value.
	Rounded report.Reporter

	Unknown  []string // parameters that nothing uses, in order
	Warnings []string // about parameters that apply only in part
}

// SessionZone returns the time zone of the sessions that write or read, or nil for UTC. Those that read whole tables stay in UTC,
// in which no hour repeats and which every server knows.
func (t *Target) SessionZone(write bool) *time.Location {
	if t.Zone == time.UTC || (!write && !t.OwnSQL) {
		return nil
	}
	return t.Zone
}

// ZeroDates says what becomes of MySQL's 0000-00-00.
type ZeroDates uint8

// The values of zeroDateTimeBehavior.
const (
	ZeroIsUnset ZeroDates = iota // a bad row, but see Target.Coerce
	ZeroIsBad
	ZeroIsNull
	ZeroIsFirst // 0001-01-01
)

// Error is a mistake in the URL or a property. Its text has no secrets.
type Error struct {
	Key  string // "url" or the property
	Text string
	Hint string // what to do
}

// Error implements error.
func (e *Error) Error() string {
	if e.Hint == "" {
		return e.Text
	}
	return e.Text + "; " + e.Hint
}

func bad(key, hint, format string, args ...any) error {
	return &Error{key, fmt.Sprintf(format, args...), hint}
}

// Parse reads a JDBC URL. Properties take precedence over its parameters. It returns false for URLs of other databases.
func Parse(text string, properties map[string]string) (*Target, bool, error) {
	text = strings.TrimSpace(text)
	s, ok := schemeOf(text)
	if !ok {
		return nil, false, nil
	}
	if err := CheckPassword(text); err != nil {
		return nil, true, err
	}
	t := &Target{Product: s.product, TinyIsBit: true}
	rest := text[len(s.prefix):]
	address, query, _ := strings.Cut(rest, "?")
	if s.product == Greenplum { // jdbc:pivotal:greenplum://host:5432;DatabaseName=db;User=u
		address, query, _ = strings.Cut(rest, ";")
		query = strings.ReplaceAll(query, ";", "&")
	}
	if err := t.address(s, address); err != nil {
		return nil, true, err
	}
	p, err := parametersOf(query)
	if err != nil {
		return nil, true, err
	}
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		p.set(key, properties[key])
	}
	if err := t.apply(p); err != nil {
		return nil, true, err
	}
	return t, true, nil
}

// CheckPassword returns an error if the password before the host has a character that ends the address. Parts of it would be
// taken for the host or the database, and appear in messages.
func CheckPassword(url string) error {
	for _, s := range secret.Find(url) {
		if strings.HasPrefix(url[s.End:], "@") && strings.ContainsAny(url[s.Start:s.End], "/?") {
			return bad("url", "write / as %2F and ? as %3F in a password, and @ as %40 after the host", "the password in the URL contains / or ?")
		}
	}
	return nil
}

// hostPolicy matches how the Java drivers choose among hosts, as in jdbc:mysql:loadbalance://a,b. Here the first that answers is used.
var hostPolicy = lazyregexp.New(`(?i)^(loadbalance|replication|failover|sequential|aurora):`)

// address reads //user:password@host:port,host:port/database. PostgreSQL also takes the database alone.
func (t *Target) address(s scheme, text string) error {
	if t.Product.MySQLProtocol() {
		text = text[len(hostPolicy.FindString(text)):]
	}
	after, isAddress := strings.CutPrefix(text, "//")
	if !isAddress {
		if t.Product.MySQLProtocol() || strings.Contains(text, ":") {
			return bad("url", "write "+s.prefix+"//host:port/database", "the URL names no host")
		}
		t.Database = strings.TrimPrefix(text, "/")
		t.Hosts = []Host{{"localhost", s.port}}
		return t.unescape(&t.Database)
	}
	hosts, database, _ := strings.Cut(after, "/")
	if at := strings.LastIndexByte(hosts, '@'); at >= 0 {
		t.User, t.Password, _ = strings.Cut(hosts[:at], ":")
		if err := errors.Join(t.unescape(&t.User), t.unescape(&t.Password)); err != nil {
			return bad("url", "write % as %25 there, or use the options user and password", "the user or the password in the URL has an invalid escape")
		}
		hosts = hosts[at+1:]
	}
	for part := range strings.SplitSeq(hosts, ",") {
		h, err := hostOf(part, s.port)
		if err != nil {
			return err
		}
		t.Hosts = append(t.Hosts, h)
	}
	t.Database = strings.TrimSuffix(database, "/")
	return t.unescape(&t.Database)
}

func (t *Target) unescape(text *string) error {
	plain, err := url.PathUnescape(*text)
	if err != nil {
		return bad("url", "write % as %25", "the URL has an invalid escape")
	}
	*text = plain
	return nil
}

func hostOf(text string, port int) (Host, error) {
	text = strings.TrimSpace(text)
	switch {
	case text == "":
		return Host{"localhost", port}, nil
	case strings.ContainsAny(text, "()= "):
		return Host{}, bad("url", "write host:port, separated by commas", "the address %q is in a form that is not supported", text)
	}
	name, digits := text, ""
	if closed := strings.IndexByte(text, ']'); text[0] == '[' && closed > 0 { // IPv6
		name = text[1:closed]
		digits = strings.TrimPrefix(text[closed+1:], ":")
	} else if strings.Count(text, ":") == 1 {
		name, digits, _ = strings.Cut(text, ":")
	}
	if digits != "" {
		n, err := strconv.Atoi(digits)
		if err != nil || n < 1 || n > 65535 {
			return Host{}, bad("url", "ports are numbers from 1 to 65535", "%q is not a valid port", digits)
		}
		port = n
	}
	if name == "" {
		name = "localhost"
	}
	return Host{name, port}, nil
}

// parameters has the parameters in order, without regard to the case of their names.
type parameters struct {
	names  []string
	values map[string]string
}

func (p *parameters) set(name, value string) {
	key := strings.ToLower(name)
	if _, known := p.values[key]; !known {
		p.names = append(p.names, name)
	}
	p.values[key] = value
}

func parametersOf(query string) (*parameters, error) {
	p := &parameters{values: map[string]string{}}
	for part := range strings.SplitSeq(strings.ReplaceAll(query, "&amp;", "&"), "&") {
		if part == "" {
			continue
		}
		name, value, _ := strings.Cut(part, "=")
		name, err := url.QueryUnescape(name)
		if err == nil {
			if plain, failed := url.PathUnescape(value); failed == nil { // a plus is no blank: GMT+8
				value = plain
			} else {
				err = failed
			}
		}
		if err != nil {
			return nil, bad("url", "write % as %25", "parameter %q of the URL has an invalid escape", name)
		}
		p.set(strings.TrimSpace(name), value)
	}
	return p, nil
}
