package jdbc

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

func init() {
	names := []string{"jdbc", "sqlite", "postgres"}
	for _, prefix := range jdbcurl.Prefixes() {
		names = append(names, strings.Split(prefix, ":")[1])
	}
	plugin.RegisterScheme(&plugin.Scheme{Plugin: "Jdbc", Names: names, Form: "postgresql://HOST/DATABASE/TABLE, mysql://HOST/DATABASE/TABLE, sqlite:FILE/TABLE, jdbc:URL#TABLE",
		Parse: parseLocation, PasswordKey: "password", Flat: true, Write: writeOptions,
		Read: func(table string) *conf.Node { return conf.ObjectOf("table_path", table) }})
}

// SQLitePrefix is the start of the URLs of SQLite.
const SQLitePrefix = "jdbc:sqlite:"

// parseLocation reads sqlite:FILE/TABLE, or the URL of a server with /DATABASE/TABLE, with or without jdbc: before it. The URL of a
// JDBC driver has no fixed form, so #TABLE follows it.
func parseLocation(text string) (plugin.Location, error) {
	scheme, rest, _ := strings.Cut(strings.TrimPrefix(text, "jdbc:"), ":")
	scheme, _, _ = strings.Cut(strings.ToLower(scheme), "+")
	if scheme == "postgres" { // SQLAlchemy names a driver after +
		scheme = "postgresql"
	}
	url := "jdbc:" + scheme + ":" + rest
	address, _, _ := strings.Cut(url, "?")
	parameters, table := url[len(address):], ""
	switch {
	case address == SQLitePrefix:
		return plugin.Location{}, errors.New("the URL names no file")
	case scheme == "sqlite":
		address, table = splitFile(address[len(SQLitePrefix):])
		address = SQLitePrefix + address
	case !slices.ContainsFunc(jdbcurl.Prefixes(), func(prefix string) bool { return strings.HasPrefix(strings.ToLower(url), prefix) }):
		address, parameters = text, ""
		if at := strings.LastIndexByte(text, '#'); at > 0 && !strings.ContainsAny(text[at:], ";@&=") {
			address, table = text[:at], text[at+1:]
			if !strings.HasSuffix(secret.Mask(text), text[at:]) || strings.HasSuffix(secret.Mask(address), secret.Masked) {
				return plugin.Location{}, errors.New("# after the password is ambiguous: put another parameter last, or give the password separately")
			}
		}
	default:
		if err := jdbcurl.CheckPassword(url); err != nil {
			return plugin.Location{}, err
		}
		if parts := strings.SplitN(address, "/", 5); len(parts) == 5 { // jdbc:postgresql:, "", host, database, table
			address, table = strings.Join(parts[:4], "/"), parts[4]
		}
	}
	return plugin.Location{Options: conf.ObjectOf("url", address+parameters), Table: table}, nil
}

// splitFile splits FILE/TABLE. The file may not exist yet, and the table may be missing.
func splitFile(text string) (file, table string) {
	dir, table := filepath.Split(text)
	dir = strings.TrimSuffix(dir, "/")
	info, err := os.Stat(dir)
	isFile := slices.Contains([]string{".db", ".sqlite", ".sqlite3", ".db3"}, strings.ToLower(filepath.Ext(table)))
	isInDirectory := err == nil && info.IsDir()
	isNewFile := err != nil && isFile
	if dir == "" || isInDirectory || isNewFile {
		return text, ""
	}
	return dir, table
}

func writeOptions(r plugin.WriteRequest) (*conf.Node, error) {
	block := conf.ObjectOf("generate_sink_sql", true, "table", r.Table, "rounding", "REJECT")
	if len(r.Keys) > 0 {
		block.Put("primary_keys", r.Keys)
	}
	if r.Replace {
		block.Put("data_save_mode", savemode.DropData)
	}
	if r.Evolve {
		block.Put("evolve_schema", true)
	}
	return block, nil
}
