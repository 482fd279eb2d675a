package bridge

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
)

// Forced reports whether the node uses JDBC drivers even for PostgreSQL and MySQL.
func Forced() bool { return os.Getenv("SEIKAN_JDBC_BRIDGE") == "always" }

func missingDriver(c Config, reason string) error {
	dir := "$SEATUNNEL_HOME/lib, and set that variable,"
	if home := jvm.Home(); home != "" {
		dir = filepath.Join(home, "lib")
	}
	return dialect.SetupError{Err: fmt.Errorf("%s: check the URL, or copy %s to %s on every node", reason, cmp.Or(c.Jar, "the driver's jar"), dir)}
}

var (
	parameterName = lazyregexp.New(`([\w.]+)\s*=`)
	// unsafeParameter matches those that are known to instantiate classes, run scripts, deserialize objects, or read or write local files.
	unsafeParameter = lazyregexp.New(`(?i)^(init|initfile|logger|providers|logdevice|model|table_engine)$|factory|class|interceptor|plugin|listener|handler|serializ|callback|` +
		`transform$|verifier|jndi|jaas|localinfile|(log|logger|trace)_?(file|dir|path)|(create|restore|recovery)from|start(master|slave)|_table_engine|^browser$|load_?extension|config\.file`)
	remoteObjects = lazyregexp.New(`(?i)\b(ldaps?|rmi)://|@config-`)
	percentEscape = lazyregexp.New(`%[[:xdigit:]]{2}`)
)

// Check refuses a URL or a property that is known to make a driver load or run code.
func (c Config) Check() error {
	text := percentEscape.ReplaceAllStringFunc(c.URL, func(escape string) string {
		char, _ := url.PathUnescape(escape) // it is valid
		return char
	})
	for name := range c.Properties {
		text += ";" + name + "="
	}
	text = strings.ToUpper(strings.ReplaceAll(text, `\`, "")) // as H2 reads names
	for _, match := range parameterName.FindAllStringSubmatch(text, -1) {
		if unsafeParameter.MatchString(match[1]) {
			return fmt.Errorf("parameter %s is not allowed, because it lets a JDBC driver run code or access files on the node; remove it", match[1])
		}
	}
	if remoteObjects.MatchString(text) {
		return errors.New("a URL that refers to a naming service is not allowed, because that can run code on the node; name the database's host")
	}
	return nil
}
