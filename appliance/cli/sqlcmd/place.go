package sqlcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/local"
	"seikan/appliance/sqlshell"
	"seikan/db/query"
	"seikan/db/views"
)

// sqlPlace says whose history to query.
type sqlPlace struct {
	connect.Credentials
	at    string
	local bool
}

func (p *sqlPlace) flags(f *pflag.FlagSet) {
	f.StringVar(&p.at, "at", "", "ask the node with the HTTP address `URL`, such as n1:8080")
	f.BoolVar(&p.local, "local", false, "query the jobs that you ran here without a cluster, even if there is a node")
	f.StringVar(&p.TokenFile, "token-file", "", "with --at: read the API token from `FILE` (default: $"+connect.TokenVariable+")")
	f.StringVar(&p.CA, "cacert", "", "with --at: trust the certificates in `FILE` (PEM)")
}

func (p *sqlPlace) open(ctx context.Context, t *terminal.Terminal) (sqlshell.Source, error) {
	switch {
	case p.at != "" && p.local:
		return nil, exit.Error{Code: exit.Usage, Err: errors.New("--at and --local are mutually exclusive")}
	case p.at != "":
		return p.remote(t)
	case p.TokenFile != "" || p.CA != "":
		return nil, exit.Error{Code: exit.Usage, Err: errors.New("--token-file and --cacert are for a node: add --at")}
	}
	var closed error // why the history of a node cannot be read
	if !p.local {
		node, limits, err := nodeHistory(ctx, t)
		if node.file != "" && err == nil {
			cfg := query.Config{File: node.file, Limits: limits, Ended: node.audit(ctx, t), Remote: node.remote(t)}
			return openHistory(t, "the node on this machine ("+filepath.Dir(node.file)+")", cfg)
		}
		closed = err
	}
	return ownHistory(ctx, t, closed)
}

// historyOf is the history file of a node on this machine.
type historyOf struct {
	file string // "": there is no node
	addr string // of the node
}

func (h historyOf) elsewhereFile() string {
	return filepath.Join(filepath.Dir(h.file), views.ElsewhereFile)
}

// nodeAddr prefers the address that the node has noted, because its port depends on its role and on other nodes of this host.
func (h historyOf) nodeAddr() string {
	if noted, err := os.ReadFile(h.elsewhereFile()); err == nil && len(noted) > 0 {
		return string(noted)
	}
	return h.addr
}

// remote returns a query.Config.Remote that asks the node while other nodes keep the history.
func (h historyOf) remote(t *terminal.Terminal) func(context.Context, []byte) (io.ReadCloser, error) {
	return func(ctx context.Context, request []byte) (io.ReadCloser, error) {
		if _, err := os.Stat(h.elsewhereFile()); err != nil {
			return nil, query.ErrLocal
		}
		node, _, err := connect.Dial(ctx, t, connect.Target{Node: h.nodeAddr()}, slog.New(slog.DiscardHandler))
		if err != nil {
			return nil, fmt.Errorf("other nodes keep it; start the node on this machine, or ask another one with --at: %w", err)
		}
		var result []byte
		err = api.MethodQuery.Call(ctx, node, request, &result)
		return io.NopCloser(bytes.NewReader(result)), err
	}
}

// audit returns a function that has the node record a query. A node that does not run records none.
func (h historyOf) audit(ctx context.Context, t *terminal.Terminal) func(query.Record) {
	return func(r query.Record) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
		defer cancel()
		node, _, err := connect.Dial(ctx, t, connect.Target{Node: h.nodeAddr()}, slog.New(slog.DiscardHandler))
		if err == nil {
			err = api.MethodQueried.Call(ctx, node, api.QueriedOf(r), nil)
		}
		if err != nil {
			slog.Debug("the query is not in the audit log", "error", err)
		}
	}
}

// nodeHistory finds the history of a node on this machine, and the limits of its queries. The error says that this user cannot
// read it.
func nodeHistory(ctx context.Context, t *terminal.Terminal) (found historyOf, limits query.Limits, err error) {
	nodes, err := installed.Nodes(ctx, config.Options{Executable: t.Executable()}, "", false)
	if err != nil {
		return found, limits, err
	}
	for _, n := range nodes {
		cfg, _ := config.Load(n.Options) // a mistake in it does not matter here
		if cfg.StateDir == "" {
			continue
		}
		found = historyOf{filepath.Join(cfg.StateDir, views.File), net.JoinHostPort("127.0.0.1", strconv.Itoa(cfg.Network.Port))}
		f, err := os.Open(found.file)
		if errors.Is(err, fs.ErrNotExist) {
			f, err = os.Open(found.elsewhereFile())
		}
		if err == nil {
			c := cfg.SQL
			return found, query.Limits{Time: c.Time, Rows: c.Rows, Bytes: c.Bytes, Memory: c.Memory}, f.Close()
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return found, limits, err
		}
	}
	return historyOf{}, limits, nil
}

// ownHistory is that of the jobs that ran without a cluster. closed says why that of a node cannot be read; nil: there is none.
func ownHistory(ctx context.Context, t *terminal.Terminal, closed error) (sqlshell.Source, error) {
	dir, err := local.StateDir()
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, "local.db")); errors.Is(err, fs.ErrNotExist) {
		if errors.Is(closed, fs.ErrPermission) {
			return nil, fmt.Errorf("the history of the node on this machine is for root and the node's user: use sudo, or --at with an API token (%w)", closed)
		}
		return nil, errors.New("there is no history on this machine: run a job with seikan run, or ask a node with --at HOST:PORT")
	}
	update := func(ctx context.Context) error {
		l, err := local.Open(ctx, dir, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
		if err != nil {
			return err
		}
		return errors.Join(l.UpdateHistory(ctx, t.Build.Version), l.Close())
	}
	cfg := query.Config{File: local.HistoryFile(dir), Limits: query.DefaultLimits}
	f, err := openHistory(t, "the jobs that you ran here without a cluster", cfg)
	if err != nil {
		return nil, err
	}
	f.Update = update
	return f, nil
}

func openHistory(t *terminal.Terminal, name string, cfg query.Config) (*sqlshell.File, error) {
	cfg.Worker = t.Build.SQLWorker
	g, err := query.New(cfg)
	if err != nil {
		return nil, err
	}
	f := &sqlshell.File{Name: name, Gateway: g}
	if u, err := user.Current(); err == nil {
		f.User = u.Username
	}
	return f, nil
}

func (p *sqlPlace) remote(t *terminal.Terminal) (sqlshell.Source, error) {
	address, err := sqlshell.Address(p.at)
	if err != nil {
		return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("--at: %w", err)}
	}
	n := &sqlshell.Node{URL: address}
	if n.Token, err = p.Token(); err != nil {
		return nil, err
	}
	if address.Scheme == "https" {
		n.Roots, err = p.Roots(t)
	}
	return n, err
}
