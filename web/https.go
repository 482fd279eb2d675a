package web

import (
	"encoding/json"
	"net/http"
	"strings"

	"seikan/web/auth"
)

// preferHTTPS keeps logins of other hosts off plain HTTP while the port offers HTTPS: browsers are redirected, other
// clients get an error that says what to do. This host, members of the cluster and health checks may use both.
func (c *Config) preferHTTPS(next http.Handler) http.Handler {
	if !c.HTTPS {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := forPages(r)
		isPrivate := r.TLS != nil || auth.FromThisHost(r)
		if isPrivate || open(r) || (!page && c.Guard.FromMember(r)) {
			next.ServeHTTP(w, r)
			return
		}
		address := "https://" + r.Host + r.URL.RequestURI()
		if page {
			w.Header().Set("Cache-Control", "no-store") // HTTPS may be turned off again
			http.Redirect(w, r, address, http.StatusTemporaryRedirect)
			return
		}
		body, err := json.Marshal(map[string]string{"status": "fail", "message": "This port requires HTTPS for requests from other hosts: use " + address})
		if err != nil { // cannot happen: a map of strings
			body = nil
		}
		w.Header().Set("Content-Type", "application/json;charset=UTF-8")
		w.WriteHeader(http.StatusBadRequest)
		_, _ = w.Write(body) // the client may have disconnected
	})
}

// forPages reports whether a browser asks for a page.
func forPages(r *http.Request) bool {
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && strings.Contains(r.Header.Get("Accept"), "text/html")
}
