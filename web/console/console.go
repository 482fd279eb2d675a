// Package console serves the web console, whose sources are in src and whose built files are in dist.
package console

import (
	"compress/gzip"
	"embed"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strings"
)

// Path is where the console is.
const Path = "/console"

// SignInPath is where a sign-in link leads, with its token as a parameter.
const SignInPath = Path + "/sign-in"

//go:embed all:dist
var dist embed.FS

// policy allows only what the console's own files need. Mantine sets styles on elements.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// Handler serves the console's files. Every other path is a page of the console, which its script shows.
func Handler() http.Handler {
	files, err := fs.Sub(dist, "dist")
	if err != nil {
		panic("console: " + err.Error()) // the name is valid
	}
	return handler(files)
}

func handler(files fs.FS) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(path.Clean(r.URL.Path), Path+"/")
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cache-Control", "no-cache")
		asset := strings.HasPrefix(name, "assets/")
		if asset { // their names change with their contents
			h.Set("Cache-Control", "public, max-age=31536000, immutable")
		}
		switch {
		case exists(files, name):
			http.ServeFileFS(w, r, files, name)
		case exists(files, name+".gz"):
			h.Set("Content-Type", mime.TypeByExtension(path.Ext(name)))
			sendCompressed(w, r, files, name)
		case asset: // of another version
			h.Set("Cache-Control", "no-cache")
			http.NotFound(w, r)
		default:
			http.ServeFileFS(w, r, files, "index.html")
		}
	})
}

// exists reports whether a file may be sent as it is. The page itself is sent for every path that is no file.
func exists(files fs.FS, name string) bool {
	f, err := fs.Stat(files, name)
	return err == nil && !f.IsDir() && name != "index.html"
}

// sendCompressed sends a file that exists only as .gz.
func sendCompressed(w http.ResponseWriter, r *http.Request, files fs.FS, name string) {
	h := w.Header()
	h.Set("Vary", "Accept-Encoding")
	if accepts(r, "gzip") {
		h.Set("Content-Encoding", "gzip")
		http.ServeFileFS(w, r, files, name+".gz")
		return
	}
	f, err := files.Open(name + ".gz")
	if err != nil {
		http.NotFound(w, r)
		return
	}
	defer f.Close()
	if plain, err := gzip.NewReader(f); err == nil && r.Method != http.MethodHead {
		_, _ = io.Copy(w, plain) // the client has gone
	}
}

// accepts reports whether the client can decode an encoding.
func accepts(r *http.Request, encoding string) bool {
	for part := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, weight, _ := strings.Cut(part, ";")
		if strings.TrimSpace(name) == encoding {
			weight = strings.ReplaceAll(weight, " ", "")
			return weight != "q=0" && weight != "q=0.0"
		}
	}
	return false
}
