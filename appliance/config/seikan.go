package config

import (
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// stateDirProperty is the name of the state directory in ${…}. A worker without a directory of its own uses
// that of the master, so that both find the same checkpoints.
const stateDirProperty = "seikan.state-dir"

// stateDir chooses the state directory, which later paths may refer to: from the environment, the file,
// systemd or the user's home. In the user's home, a worker has a subdirectory, so that a master can run
// from the same home; shared data such as checkpoints stays outside it.
func (l *loader) stateDir(tree *conf.Node) {
	dir := l.o.Env("SEIKAN_STATE_DIR")
	origin := "environment SEIKAN_STATE_DIR"
	if root := tree.Get("seatunnel"); dir == "" && root.Value.Get("seikan") != nil {
		if f := root.Value.Get("seikan").Value.Get("state-dir"); f != nil && f.Value.Kind == conf.String {
			l.source().replace(f.Value)
			dir, origin = f.Value.Text, from(f.Value.Pos, true)
			if dir != "" {
				dir = l.beside(dir)
			}
		}
	}
	own := ""
	for _, e := range []struct{ name, below string }{{"STATE_DIRECTORY", ""}, {"XDG_STATE_HOME", "seikan"}, {"HOME", ".local/state/seikan"}} {
		if v := l.o.Env(e.name); dir == "" && v != "" {
			v, _, _ = strings.Cut(v, ":") // systemd lists several
			dir, origin = filepath.Join(v, e.below), "environment "+e.name
			if e.below != "" && l.cfg.Role == Worker {
				own = "worker"
			}
		}
	}
	if dir == "" {
		l.fail(conf.Pos{}, codeValue, "set SEIKAN_STATE_DIR or seatunnel.seikan.state-dir", "no state directory is configured")
		return
	}
	l.shared = filepath.Clean(dir)
	l.cfg.StateDir = filepath.Join(dir, own)
	l.set(Setting{Key: stateDirKey, Value: l.cfg.StateDir, From: origin})
}

// beside makes a path absolute. A relative one starts at the directory of seatunnel.yaml.
func (l *loader) beside(path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(l.cfg.Dir, path)
}

func (l *loader) seikan(s *option.Values) {
	c := l.cfg
	c.Network.BindAddress = s.String("bind-address")
	c.Lease = millis(s, "lease-ms")
	c.VoterReplace = seconds(s, "voter-replace-seconds")
	c.Drain = seconds(s, "drain-seconds")
	for i, folder := range s.List("allowed-folders") {
		c.AllowedFolders = append(c.AllowedFolders, folder)
		if !filepath.IsAbs(folder) {
			l.fail(itemPos(s, "allowed-folders")(i), codeValue, "such as /srv/data", "allowed-folders expects absolute paths, not %q", folder)
		}
	}
	c.Witness = s.Bool("witness")
	if c.Witness && (c.Role == Hybrid || c.Role == Worker) {
		c.Witness = false
		l.warn(s.ValuePos("witness"), codeConflict, "start the node with -r master", "seikan.witness has no effect: this node has the role %s", c.Role)
	}
	c.MaxTokenDays = int(s.Int("max-token-days"))
	l.audit(s.Object("audit"))
	if s.Given("compatibility") {
		c.Compatibility = s.String("compatibility")
	}
	c.Rebalance = s.Bool("rebalance")
	c.EarlyDeathProof = s.Bool("early-death-proof")
	c.MinFreeBytes = l.size(s, "min-free-bytes")
	c.ClusterKeyFile = l.beside(s.String("cluster-key-file"))
	l.memory(s)
	l.secrets(s.Object("secrets"))
	l.cloud(s.Object("cloud"))
	l.hosted(s.Object("hosted-connectors"))
	l.tls(s.Object("tls"))
}

// memory chooses the memory limit: GOMEMLIMIT, -Xmx on the command line, memory-bytes in the file, or -Xmx in
// the options file.
func (l *loader) memory(s *option.Values) {
	const key = "seatunnel.seikan.memory-bytes"
	c := l.cfg
	c.MemoryBytes = c.JVM.Xmx
	if n := l.size(s, "memory-bytes"); n > 0 && l.xmxFrom == "" {
		c.MemoryBytes = n
		l.note("jvm.-Xmx", "overridden by seikan.memory-bytes")
	} else if n > 0 {
		l.note(key, "overridden by -Xmx from "+l.xmxFrom)
	}
	limit := l.o.Env("GOMEMLIMIT")
	if limit == "" {
		return
	}
	n, err := ParseSize(limit)
	switch {
	case limit == "off":
		n = math.MaxInt64
	case err != nil || n == 0:
		l.fail(conf.Pos{}, codeValue, "expected a size such as 3GiB, or off", "environment GOMEMLIMIT: %q is not a size", limit)
		return
	}
	c.MemoryBytes = n
	l.set(Setting{Key: key, Value: limit, From: "environment GOMEMLIMIT"})
}

func (l *loader) tls(t *option.Values) {
	c := l.cfg
	c.TLS = TLS{Cert: l.beside(t.String("cert")), Key: l.beside(t.String("key")), CA: l.beside(t.String("ca")), ClientAuth: t.String("client-auth")}
	switch {
	case (c.TLS.Cert == "") != (c.TLS.Key == ""):
		l.fail(t.Pos(), codeConflict, "set both", "seikan.tls needs both cert and key")
	case c.TLS.Cert == "" && c.TLS.CA != "":
		l.fail(t.ValuePos("ca"), codeConflict, "set cert and key, too", "seikan.tls: ca has no effect without cert and key")
	case c.TLS.Cert != "" && c.TLS.CA == "" && c.TLS.ClientAuth != "none":
		l.fail(t.ValuePos("cert"), codeConflict, "set ca, or client-auth: none", "seikan.tls: without ca, the certificates of other nodes cannot be verified")
	}
	l.readable(t, "cert", c.TLS.Cert)
	l.readable(t, "key", c.TLS.Key)
	l.readable(t, "ca", c.TLS.CA)
}

// readable reports a PEM file that cannot be read.
func (l *loader) readable(v *option.Values, key, path string) {
	if path != "" && !l.exists(path) {
		l.problems.Add(v.Problem(key, "expected a readable PEM file", "cannot read %s", path))
	}
}

func (l *loader) logs(v *option.Values) {
	lg := Logs{Dir: l.beside(v.String("dir")), Level: v.String("level"), PerJob: v.Bool("per-job"), MaxBytes: l.size(v, "max-bytes"), MaxTotal: l.size(v, "max-total-bytes"),
		MaxAge: time.Duration(v.Int("max-age-days")) * 24 * time.Hour, MaxFiles: int(v.Int("max-files"))}
	lg.JSON = v.String("format") == "json"
	l.log4j(v, &lg)
	lg.FileName = map[Role]string{Hybrid: "seatunnel-engine-server", Master: "seatunnel-engine-master", Worker: "seatunnel-engine-worker", Client: "seatunnel-client"}[l.cfg.Role]
	if n := l.props["seatunnel.logs.file_name"]; n != "" && n == filepath.Base(n) {
		lg.FileName = n
	}
	s := Setting{Key: logsDirKey, Value: lg.Dir}
	switch dir := l.o.Env("LOGS_DIRECTORY"); {
	case lg.Dir != "":
		s.From = from(v.ValuePos("dir"), true)
	case l.props["seatunnel.logs.path"] != "":
		s.Value = l.props["seatunnel.logs.path"]
		s.From = "-Dseatunnel.logs.path"
	case dir != "":
		dir, _, _ = strings.Cut(dir, ":")
		s.Value, s.From = dir, "environment LOGS_DIRECTORY"
	case l.cfg.Home != "":
		s.Value, s.From = filepath.Join(l.cfg.Home, "logs"), "default"
	default:
		s.Value = filepath.Join(l.cfg.StateDir, "logs")
		s.From = "default"
	}
	lg.Dir = s.Value
	s.Note = fmt.Sprintf("the file is %s.log", lg.FileName)
	l.set(s)
	l.cfg.Logs = lg
}
