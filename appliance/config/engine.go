package config

import (
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/storage/open"
)

const (
	stateDirKey  = "seatunnel.seikan.state-dir"
	logsDirKey   = "seatunnel.seikan.logs.dir"
	namespaceKey = "seatunnel.engine.checkpoint.storage.plugin-config.namespace"
)

func seconds(v *option.Values, key string) time.Duration {
	return time.Duration(v.Int(key)) * time.Second
}

func millis(v *option.Values, key string) time.Duration {
	return time.Duration(v.Int(key)) * time.Millisecond
}

func (l *loader) seatunnel(v *option.Values) {
	root := v.Object("seatunnel")
	e := root.Object("engine")
	s := root.Object("seikan")
	c := l.cfg
	if s.Given("state-dir") { // list has already recorded the value of the file
		origin := from(s.ValuePos("state-dir"), true)
		if l.o.Env("SEIKAN_STATE_DIR") != "" {
			origin = "environment SEIKAN_STATE_DIR"
		}
		l.set(Setting{Key: stateDirKey, Value: c.StateDir, From: origin})
	}
	c.BackupCount = int(e.Int("backup-count"))
	if c.BackupCount > 3 {
		l.note("seatunnel.engine.backup-count", "at most seven nodes have a vote, so at most three may fail at once")
	}
	c.PrintExecutionInfoEvery = seconds(e, "print-execution-info-interval")
	c.PrintJobMetricsEvery = seconds(e, "print-job-metrics-info-interval")
	c.HistoryJobExpire = time.Duration(e.Int("history-job-expire-minutes")) * time.Minute
	c.KeepWarm = e.Bool("classloader-cache-mode")
	c.JobScheduleStrategy = e.String("job-schedule-strategy")
	slots := e.Object("slot-service")
	c.Slots = Slots{Dynamic: slots.Bool("dynamic-slot"), Num: int(slots.Int("slot-num"))}
	if c.Slots.Dynamic && c.JobScheduleStrategy == "WAIT" {
		l.note("seatunnel.engine.job-schedule-strategy", "also applies to dynamic slots: jobs wait for memory")
	}
	if c.Slots.Dynamic {
		l.note("seatunnel.engine.slot-service.slot-num", "applies if dynamic-slot is false")
	}
	c.Telemetry = Telemetry{Metrics: e.Object("telemetry").Object("metric").Bool("enabled"), DeleteJobLogs: e.Object("telemetry").Object("logs").Bool("scheduled-deletion-enable")}
	l.eventReport(e.Object("event-report-http"))
	l.checkpoint(e.Object("checkpoint"), s)
	l.http(e.Object("http"), s)
	l.seikan(s)
	l.history(s)
	l.sql(s)
	l.sso(s.Object("sso"))
	l.logs(s.Object("logs"))
}

func (l *loader) eventReport(v *option.Values) {
	l.cfg.EventReport.URL = v.String("url")
	if u := l.cfg.EventReport.URL; u != "" && !validURL(u) {
		l.problems.Add(v.Problem("url", "expected http://host/path", "%q is not an HTTP or HTTPS URL", show("", u)))
	}
	for _, p := range v.Map("headers") {
		if l.cfg.EventReport.Headers == nil {
			l.cfg.EventReport.Headers = map[string]string{}
		}
		l.cfg.EventReport.Headers[p.Key] = p.Value
	}
}

func (l *loader) checkpoint(v, seikan *option.Values) {
	st := v.Object("storage")
	c := &l.cfg.Checkpoint
	*c = Checkpoint{Interval: millis(v, "interval"), Timeout: millis(v, "timeout"), MaxRetained: int(st.Int("max-retained"))}
	if n := int(seikan.Int("retained-checkpoints")); n > 0 {
		c.MaxRetained = n
		l.note("seatunnel.engine.checkpoint.storage.max-retained", "overridden by seikan.retained-checkpoints")
	}
	in := storageInput{where: "checkpoint storage", pos: v.KeyPos("storage"), kind: st.String("type"), namespace: "/seatunnel/checkpoint/",
		local: filepath.Join(l.shared, "checkpoint"), base: l.shared, pairs: flatten(st.Tree("plugin-config"))}
	problems := &l.problems
	if l.cfg.Role == Client { // clients open no storage, and may lack the files that it needs
		problems = new(conf.Diagnostics)
	}
	c.Storage = readStorage(in, problems)
	l.noteStorage("seatunnel.engine.checkpoint.storage.plugin-config.", c.Storage.Kind, in.pairs)
	s := Setting{Key: namespaceKey, Value: c.Storage.Keys["namespace"], From: "default"}
	if f := st.Tree("plugin-config").Get("namespace"); f != nil {
		s.From = from(f.Value.Pos, true)
	} else if c.Storage.Kind == open.Local {
		s.Note = "in the state directory, not in /tmp as in SeaTunnel"
	}
	l.set(s)
}

// flatten turns nested maps into pairs, with the keys joined by dots.
func flatten(v *conf.Node) []option.Pair {
	var out []option.Pair
	var walk func(prefix string, v *conf.Node)
	walk = func(prefix string, v *conf.Node) {
		if v == nil {
			return
		}
		for _, f := range v.Fields {
			switch {
			case f.Value.Kind == conf.Object:
				walk(prefix+f.Key+".", f.Value)
			case f.Value.Scalar():
				out = append(out, option.Pair{Key: prefix + f.Key, Value: f.Value.Text, Pos: f.Value.Pos})
			default:
				out = append(out, option.Pair{Key: prefix + f.Key, Value: string(conf.JSON(f.Value)), Pos: f.Value.Pos})
			}
		}
	}
	walk("", v)
	return out
}

func (l *loader) http(v, s *option.Values) {
	own := s.Object("http")
	h := HTTP{Enabled: v.Bool("enable-http"), Port: int(v.Int("port")), DynamicPort: v.Bool("enable-dynamic-port"), PortRange: int(v.Int("port-range")),
		BindAddress: own.String("bind-address"), AllowRemoteWithoutLogin: own.Bool("allow-remote-without-login"), RequireLogin: own.Bool("require-login"), MaxBodyBytes: l.size(s, "max-body-bytes"),
		Cert: l.beside(own.String("cert")), Key: l.beside(own.String("key"))}
	if (h.Cert == "") != (h.Key == "") {
		l.fail(own.Pos(), codeConflict, "set both", "seikan.http needs both cert and key")
	}
	if l.cfg.Role != Client { // clients do not need these files, and may not read the key
		l.readable(own, "cert", h.Cert)
		l.readable(own, "key", h.Key)
	}
	if r := l.cfg.Role; (r == Master || r == Worker) && !v.Given("enable-dynamic-port") { // both may run on one host with the same seatunnel.yaml
		h.DynamicPort = true
		l.set(Setting{Key: "seatunnel.engine.http.enable-dynamic-port", Value: "true", From: "the role " + string(r)})
	}
	if !v.Given("enable-http") {
		l.note("seatunnel.engine.http.enable-http", "default as in SeaTunnel; the shipped file sets true")
	}
	if h.BindAddress == "" {
		h.BindAddress = s.String("bind-address")
	}
	if p := strings.Trim(v.String("context-path"), "/"); p != "" && p != "*" { // * means everything, as for servlets
		h.ContextPath = "/" + p
		if strings.ContainsAny(p, " ?#%\\") || strings.Contains("/"+p+"/", "/../") {
			l.problems.Add(v.Problem("context-path", "expected /name", "%q is not a path", v.String("context-path")))
		}
	}
	h.PublicURL = strings.TrimSuffix(strings.TrimRight(own.String("public-url"), "/"), "/console")
	if h.PublicURL != "" && !strings.HasPrefix(h.PublicURL, "http://") && !strings.HasPrefix(h.PublicURL, "https://") {
		l.problems.Add(own.Problem("public-url", "expected https://HOST", "%q is not a URL", h.PublicURL))
	}
	h.MetricsFrom = l.networks(own, "metrics-from")
	h.TrustedProxies = l.networks(own, "trusted-proxies")
	if h.RequireLogin && h.AllowRemoteWithoutLogin {
		l.problems.Add(own.Problem("require-login", "remove one of the two", "allow-remote-without-login is true, too"))
	}
	h.BasicAuth = l.basicAuth(v, h.RequireLogin)
	switch {
	case h.AllowRemoteWithoutLogin && h.BasicAuth.Enabled:
		l.warn(own.ValuePos("allow-remote-without-login"), codeUnsafe, "enable-basic-auth protects only REST",
			"everyone who can connect to the node port can run any job with seatunnel.sh, because allow-remote-without-login is true")
	case h.AllowRemoteWithoutLogin:
		l.warn(own.ValuePos("allow-remote-without-login"), codeUnsafe, "", "everyone who can connect to the HTTP port can run any job, because allow-remote-without-login is true")
	}
	l.cfg.HTTP = h
}

// basicAuth reads the login of REST. A missing password is no error, because a node of an earlier release started without one.
func (l *loader) basicAuth(v *option.Values, requireLogin bool) BasicAuth {
	b := BasicAuth{Enabled: v.Bool("enable-basic-auth"), User: v.String("basic-auth-username"), Password: v.String("basic-auth-password")}
	at := v.KeyPos("enable-basic-auth")
	switch {
	case l.cfg.Role == Client:
	case !b.Enabled && b.Password != "" && !v.Given("enable-basic-auth"):
		l.warn(v.Pos(), codeConflict, "set enable-basic-auth: true", "basic-auth-password is ignored without enable-basic-auth")
	case !b.Enabled:
	case requireLogin && b.Password != "":
		l.warn(at, codeConflict, "send API tokens, or remove require-login", "basic-auth-password is ignored, because require-login is true")
	case !requireLogin && b.Password == "":
		l.warn(at, codeConflict, "set basic-auth-password", "REST accepts only API tokens, because basic-auth-password has no default")
	}
	return b
}

// networks returns the IP addresses and networks that a key lists.
func (l *loader) networks(v *option.Values, key string) (out []netip.Prefix) {
	for i, text := range v.List(key) {
		p, err := addresses(text)
		if err != nil {
			l.fail(itemPos(v, key)(i), codeValue, "such as 10.0.0.5 or 10.0.0.0/24", "%s expects addresses and networks: %q is neither", key, text)
		}
		out = append(out, p)
	}
	return out
}

// addresses parses an IP address or a network.
func addresses(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return a.Unmap().Prefix(a.Unmap().BitLen())
	}
	return netip.ParsePrefix(text)
}
