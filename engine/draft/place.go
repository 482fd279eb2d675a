// Package draft writes job files for people who only say where the data is and where it should go.
package draft

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/conf"
	"seikan/engine/connector/jdbc/jdbcurl"
)

// Place is where data is or should go, as people write it on a command line: a file, a folder, or a database and one
// of its tables.
type Place struct {
	Path   string // file or folder; "" for a database
	Bucket string // of S3 that has Path; "" for the local disk
	URL    string // JDBC URL of a database
	Table  string // of the database, or ""
	Stream bool   // standard input or output

	Password Password // see FindPassword
}

// sqlite is the start of the URLs of SQLite.
const sqlite = "jdbc:sqlite:"

// ParsePlace reads a place: "-", a path, s3://BUCKET/PATH, sqlite:FILE/TABLE, or the URL of a server with /DATABASE/TABLE, with or without
// jdbc: before it.
func ParsePlace(text string) (Place, error) {
	switch {
	case text == "":
		return Place{}, fmt.Errorf("a place is empty; expected a file, a folder or a database such as sqlite:shop.db/customers")
	case text == "-":
		return Place{Stream: true}, nil
	}
	url := text
	if !strings.HasPrefix(url, "jdbc:") {
		url = "jdbc:" + strings.Replace(url, "postgres://", "postgresql://", 1)
	}
	if file, ok := strings.CutPrefix(url, sqlite); ok {
		p := sqlitePlace(file)
		if p.URL == sqlite {
			return p, fmt.Errorf("%s names no file; expected sqlite:FILE/TABLE, such as sqlite:shop.db/customers", text)
		}
		return p, nil
	}
	if slices.ContainsFunc(jdbcurl.Prefixes(), func(prefix string) bool { return strings.HasPrefix(strings.ToLower(url), prefix) }) {
		return serverPlace(url), jdbcurl.CheckPassword(url)
	}
	if scheme, rest, ok := strings.Cut(text, "://"); ok {
		if bucket, path, _ := strings.Cut(rest, "/"); bucket != "" && (scheme == "s3" || scheme == "s3a") {
			return Place{Bucket: bucket, Path: "/" + path}, nil
		}
		return Place{}, fmt.Errorf("%s: no connector reads %s:// here; expected a file, a folder, s3://BUCKET/PATH or a database such as sqlite:shop.db/customers", text, scheme)
	}
	if strings.HasPrefix(text, "jdbc:") {
		return Place{}, fmt.Errorf("%s: no connector for this database; expected jdbc:sqlite: or one of %s", text, strings.Join(jdbcurl.Prefixes(), ", "))
	}
	return Place{Path: text}, nil
}

// sqlitePlace splits FILE/TABLE. The file may not exist yet.
func sqlitePlace(text string) Place {
	file, parameters, _ := strings.Cut(text, "?")
	if parameters != "" {
		parameters = "?" + parameters
	}
	dir, table := filepath.Split(file)
	dir = strings.TrimSuffix(dir, "/")
	info, err := os.Stat(dir)
	isFile := slices.Contains([]string{".db", ".sqlite", ".sqlite3", ".db3"}, strings.ToLower(filepath.Ext(table)))
	if dir == "" || err == nil && info.IsDir() || err != nil && isFile {
		return Place{URL: sqlite + file + parameters}
	}
	return Place{URL: sqlite + dir + parameters, Table: table}
}

// serverPlace splits jdbc:postgresql://HOST/DATABASE/TABLE?PARAMETERS.
func serverPlace(url string) Place {
	address, parameters, found := strings.Cut(url, "?")
	if found {
		parameters = "?" + parameters
	}
	parts := strings.SplitN(address, "/", 5) // jdbc:postgresql:, "", host, database, table
	if len(parts) < 5 || parts[4] == "" {
		return Place{URL: url}
	}
	return Place{URL: strings.Join(parts[:4], "/") + parameters, Table: parts[4]}
}

// Database returns the name of the database in the URL of a server, or "".
func (p Place) Database() string {
	address, _, _ := strings.Cut(p.URL, "?")
	if parts := strings.Split(address, "/"); len(parts) > 3 && !strings.HasPrefix(p.URL, sqlite) {
		return parts[3]
	}
	return ""
}

// Source returns the plugin that reads the place, and its block.
func (p Place) Source() (plugin string, block *conf.Node) {
	block = &conf.Node{Kind: conf.Object}
	if p.Bucket != "" {
		block.Fields = append(block.Fields, conf.Entry("bucket", "s3a://"+p.Bucket), conf.Entry("fs.s3a.endpoint", s3Endpoint()), conf.Entry("path", p.Path))
		return "S3File", block
	}
	if p.URL == "" {
		block.Fields = append(block.Fields, conf.Entry("path", p.Path))
		return "LocalFile", block
	}
	block.Fields = append(block.Fields, conf.Entry("url", p.URL))
	p.setPassword(block)
	if p.Table != "" {
		block.Fields = append(block.Fields, conf.Entry("table_path", p.Table))
	}
	return "Jdbc", block
}

// setPassword writes the place's password, if it has one, into the block of a Jdbc source or sink.
func (p Place) setPassword(block *conf.Node) {
	if p.Password.Text != "" {
		block.Set("password", conf.Pos{}, conf.TextAt(conf.Pos{}, p.Password.Text))
	}
}

// s3Endpoint returns the store that the variables of the AWS command line name. S3File takes the keys from them by itself.
func s3Endpoint() string {
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), "us-east-1")
	return cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "s3."+region+".amazonaws.com")
}

// IsLocal reports whether the place is a file or a folder of this machine.
func (p Place) IsLocal() bool { return p.Path != "" && p.Bucket == "" }

// Name returns a short name for the data: that of the table, or of the file without its extensions.
func (p Place) Name() string {
	if p.Table != "" {
		return p.Table[strings.LastIndexByte(p.Table, '.')+1:]
	}
	name := filepath.Base(strings.TrimSuffix(strings.TrimPrefix(p.URL, sqlite), "/"))
	if p.URL == "" {
		if absolute, err := filepath.Abs(p.Path); err == nil {
			name = filepath.Base(absolute)
		}
	}
	name, _, _ = strings.Cut(name, ".")
	name = strings.Trim(strings.Map(func(r rune) rune {
		if r < 0x80 && !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9') {
			return '_'
		}
		return r
	}, name), "_")
	if name == "" || p.Stream {
		return "rows"
	}
	return name
}
