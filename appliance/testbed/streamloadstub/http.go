package streamloadstub

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

type object = map[string]any

func reply(w http.ResponseWriter, answer object) {
	if answer == nil {
		panic(http.ErrAbortHandler)
	}
	if answer["garbled"] != nil {
		_, _ = io.WriteString(w, "<html>upstream closed</html>")
		return
	}
	_ = json.NewEncoder(w).Encode(answer) // the client may be gone
}

func authorized(r *http.Request) bool {
	user, password, _ := r.BasicAuth()
	return user == User && password == Password
}

// names returns the database and the table of a request.
func names(r *http.Request) (database, table string) {
	return cmp.Or(r.PathValue("db"), r.Header.Get("db")), cmp.Or(r.PathValue("table"), r.Header.Get("table"))
}

// handler runs under the lock. An answer of nil breaks the connection.
type handler func(r *http.Request, body []byte) object

func (s *Server) routes() map[string]handler {
	routes := map[string]handler{"PUT /api/{db}/{table}/_stream_load": s.streamLoad}
	if s.doris {
		routes["PUT /api/{db}/_stream_load_2pc"] = s.endDoris
	} else {
		routes["PUT /api/transaction/load"] = s.transactionStep
		routes["POST /api/transaction/{step}"] = s.transactionStep
	}
	return routes
}

func (s *Server) serve(h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !authorized(r) {
			reply(w, object{"Status": "Fail", "Message": "[NOT_AUTHORIZED]no valid Basic authorization"})
		} else if body, err := io.ReadAll(r.Body); err == nil {
			defer s.lock()()
			reply(w, h(r, body))
		}
	}
}

func (s *Server) backend() http.Handler {
	mux := http.NewServeMux()
	for route, h := range s.routes() {
		mux.Handle(route, s.serve(h))
	}
	mux.HandleFunc("GET /api/_load_error_log", func(w http.ResponseWriter, r *http.Request) {
		defer s.lock()()
		if i, err := strconv.ParseUint(r.FormValue("file"), 10, 31); err == nil && int(i) < len(s.errorLogs) {
			_, _ = io.WriteString(w, s.errorLogs[i])
		}
	})
	return mux
}

func (s *Server) frontend() http.Handler {
	mux := http.NewServeMux()
	for route := range s.routes() {
		mux.HandleFunc(route, s.redirect)
	}
	mux.Handle("GET /api/{db}/get_load_state", s.serve(s.loadState))
	mux.HandleFunc("GET /{$}", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /fault/{table}/{name}", func(_ http.ResponseWriter, r *http.Request) {
		s.Inject(r.PathValue("table"), Fault(r.PathValue("name")))
	})
	return mux
}

func (s *Server) redirect(w http.ResponseWriter, r *http.Request) {
	_, table := names(r)
	load := strings.HasSuffix(r.URL.Path, "load")
	unlock := s.lock()
	slow := load && s.strikes(table, SlowRedirect)
	refused := s.strikes(table, FrontendRefusal)
	unlock()
	location := "http://" + s.either(User+":"+Password+"@", "") + s.Backend + r.URL.RequestURI()
	switch {
	case !authorized(r) && s.doris:
		reply(w, object{"msg": "Unauthorized", "code": 401, "data": "Access denied for user"})
	case !authorized(r):
		http.Error(w, "Access denied", http.StatusUnauthorized)
	case load && !strings.EqualFold(r.Header.Get("Expect"), "100-continue"):
		reply(w, object{"status": "FAILED", "msg": "There is no 100-continue header"})
	case refused:
		reply(w, object{"msg": "Error", "code": 1, "data": "No backend alive"})
	case slow:
		redirectSlowly(w, location)
	default:
		w.Header().Set("Location", location)
		w.WriteHeader(http.StatusTemporaryRedirect)
	}
}

// redirectSlowly refuses a client that sends its rows without waiting.
func redirectSlowly(w http.ResponseWriter, location string) {
	conn, in, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	status := "307 Temporary Redirect"
	_ = conn.SetReadDeadline(time.Now().Add(1200 * time.Millisecond))
	if _, err := in.ReadByte(); err == nil {
		status = "400 Rows Sent To Frontend"
	}
	_, _ = fmt.Fprintf(conn, "HTTP/1.1 %s\r\nLocation: %s\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", status, location)
}
