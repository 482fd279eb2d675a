package jobgen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// Endpoint is where data is or should go, as people write it on a command line: a path, or a URL with the scheme of a connector.
type Endpoint struct {
	plugin.Location
	Scheme     *plugin.Scheme
	URL        string                                        // JDBC URL, if it is a database
	Stream     bool                                          // standard input or output
	Download   string                                        // URL of a file on a web server, see Fetch
	Settings   []*conf.Field                                 // options that the user has set
	Password   Password                                      // see FindPassword
	readUpload func(context.Context, string) ([]byte, error) // see Uploaded
	Connection string                                        // name of the connection that Options are from, or ""
	Followed   bool                                          // it is the source or the target of a copy that follows changes
	AllText    bool                                          // its values are read as text, as they are written
	masked     func(path, flat string) bool                  // see infer.Target.Masked; nil without masks
	parsed     *jdbcurl.Target                               // URL of a named connection, which a job needs for each of its tables
}

const sqlite = jdbc.SQLitePrefix

var schemeName = lazyregexp.New(`^([a-zA-Z][a-zA-Z0-9]+)(\+\w+)?:|^([\w.+-]+)://`)

// ParseEndpoint reads a place: "-", a path, which may have wildcards, or a URL.
func ParseEndpoint(text string) (Endpoint, error) {
	m := schemeName.FindStringSubmatch(text)
	switch {
	case text == "":
		return Endpoint{}, errors.New("the source or target is empty; expected a file, a folder or a database such as sqlite:shop.db/customers")
	case text == "-":
		p := Local("")
		p.Stream = true
		return p, nil
	case m == nil && (isSQLite(text) || isSQLite(filepath.Dir(text))):
		return ParseEndpoint(sqlite + text)
	case m == nil:
		return Local(text), nil
	case strings.EqualFold(m[1], "http") || strings.EqualFold(m[1], "https"):
		p := Local("")
		p.Download = text
		return p, nil
	}
	scheme := plugin.FindScheme(m[1])
	if scheme == nil {
		if _, err := os.Stat(text); err == nil {
			return Local(text), nil
		}
		return Endpoint{}, fmt.Errorf("no connector has the scheme %s; expected a path (write ./ before one with a colon), https://HOST/FILE, %s",
			m[0], strings.Join(plugin.SchemeForms(), ", "))
	}
	at, err := scheme.Parse(text)
	if err != nil {
		return Endpoint{}, fmt.Errorf("%w; expected %s", err, scheme.Form)
	}
	p := Endpoint{Location: at, Scheme: scheme}
	if scheme.Plugin == "Jdbc" {
		p.URL = at.Options.Get("url").Value.Text
	}
	return p, nil
}

// Local returns the place of a file or folder on this machine.
func Local(path string) Endpoint {
	return Endpoint{Scheme: plugin.FindScheme("file"), Location: plugin.Location{Options: conf.ObjectOf(), Path: path}}
}

func isSQLite(path string) bool {
	const magic = "SQLite format 3\x00"
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, int64(len(magic))))
	return string(head) == magic
}

// IsDatabase reports whether the place is a database without one of its tables.
func (p Endpoint) IsDatabase() bool {
	return (p.URL != "" || p.Scheme.ReadTables != nil) && p.Table == "" && !p.sets("query")
}

// StoresTables reports whether the place is a database or a warehouse, without one of its tables, or has a topic for each.
func (p Endpoint) StoresTables() bool {
	return p.IsDatabase() || p.HasChangeTopics() || (p.Scheme.ManyTables && p.Table == "")
}

// TakesTables reports whether the place is a database or a folder, which can have several tables.
func (p Endpoint) TakesTables() bool {
	k, err := kindOf(p.Path, "")
	return p.StoresTables() || (p.Path != "" && err == nil && k.extension == "")
}

// IsLocal reports whether the place is a file or a folder of this machine.
func (p Endpoint) IsLocal() bool {
	return p.Path != "" && p.readUpload == nil && p.Scheme == plugin.FindScheme("file")
}

// hasFiles reports whether the connector of the place reads and writes files, not tables.
func (p Endpoint) hasFiles() bool { return p.Scheme.Read == nil }

// block returns the options of the connection, then some others, and then the user's.
func (p Endpoint) block(others *conf.Node) *conf.Node {
	block := p.Options.Clone()
	p.setPassword(block)
	block.Fields = append(block.Fields, others.Fields...)
	apply(block, p.Settings)
	return block
}

// apply sets options in a block.
func apply(block *conf.Node, settings []*conf.Field) {
	for _, f := range settings {
		block.Put(f.Key, f.Value.Clone())
	}
}

// sets reports whether the user has set an option.
func (p Endpoint) sets(key string) bool { return hasKey(p.Settings, key) }

func hasKey(fields []*conf.Field, key string) bool {
	return slices.ContainsFunc(fields, func(f *conf.Field) bool { return f.Key == key })
}

// sourceBlock returns the options of the source that reads the place.
func (p Endpoint) sourceBlock() *conf.Node {
	_, statErr := os.Stat(p.Path)
	existsAsWritten := statErr == nil && p.IsLocal()
	switch {
	case p.hasFiles() && !existsAsWritten && strings.ContainsAny(p.Path, "*?"):
		return p.block(globOptions(p.Path))
	case p.hasFiles():
		return p.block(conf.ObjectOf("path", p.Path))
	case p.Table != "" && (p.Scheme.Filters || !p.sets("query")):
		return p.block(p.Scheme.Read(p.Table))
	}
	return p.block(conf.ObjectOf())
}

var globWildcards = strings.NewReplacer(`\*\*/`, "(.*/)?", `\*`, "[^/]*", `\?`, "[^/]")

// globOptions returns the options that select the files of a path with wildcards: ? and * within a name, and ** for any directories.
func globOptions(glob string) *conf.Node {
	dir, _ := path.Split(glob[:strings.IndexAny(glob, "*?")])
	root := path.Clean(dir)
	pattern := globWildcards.Replace(regexp.QuoteMeta(glob[len(dir):]))
	if !strings.Contains(glob[len(dir):], "/") {
		return conf.ObjectOf("path", root, "file_filter_pattern", pattern, "recursive_file_scan", false)
	}
	return conf.ObjectOf("path", root, "file_filter_pattern", regexp.QuoteMeta(strings.TrimSuffix(root, "/")+"/")+pattern)
}

// setPassword writes the place's password, if it has one, into the block of a source or sink.
func (p Endpoint) setPassword(block *conf.Node) {
	if p.Password.Text != "" {
		block.Put(p.Scheme.PasswordKey, p.Password.Text)
	}
}

// Database returns the name of the database in the URL of a server, or "".
func (p Endpoint) Database() string {
	address, _, _ := strings.Cut(p.URL, "?")
	if parts := strings.Split(address, "/"); len(parts) > 3 && !strings.HasPrefix(p.URL, sqlite) {
		return parts[3]
	}
	return ""
}

// Name returns a short name for the data: that of the table, or of the file without its extensions.
func (p Endpoint) Name() string {
	if p.Table != "" {
		return p.Table[strings.LastIndexByte(p.Table, '.')+1:]
	}
	if p.URL != "" && p.sets("query") {
		return "rows"
	}
	name := filepath.Base(strings.TrimSuffix(strings.TrimPrefix(p.URL, sqlite), "/"))
	if p.URL == "" {
		if absolute, err := filepath.Abs(p.Path); err == nil {
			name = filepath.Base(absolute)
		}
	}
	name, _, _ = strings.Cut(name, ".")
	name = strings.Trim(strings.Map(underscoreForSymbol, name), "_")
	if name == "" || p.Stream {
		return "rows"
	}
	return name
}

// underscoreForSymbol replaces the ASCII characters other than letters and digits.
func underscoreForSymbol(r rune) rune {
	if r >= 0x80 || isASCIILetter(r) || isASCIIDigit(r) {
		return r
	}
	return '_'
}

func isASCIILetter(r rune) bool { return (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') }

func isASCIIDigit(r rune) bool { return r >= '0' && r <= '9' }
