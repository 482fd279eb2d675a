package local

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/hashkey"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
)

// Service returns the job service of this state.
func (l *State) Service() *jobs.Service {
	return &jobs.Service{
		State: l.Jobs,
		Blobs: l.Master.Blobs,
		Host:  hostOf(l.dir, func(_ context.Context, use func(*State) error) error { return use(l) }),
		Seal:  redactKeepingTemplates,
		Open:  func(row state.Job) (*job.File, error) { return submit.ParseStored(row, nil) },
		NewID: l.ids.Next,
		Log:   l.log,

		WithSeaTunnelStorage: withSeaTunnelStorage,
	}
}

// With opens the state of this user for the time of a call.
func With(ctx context.Context, log *slog.Logger, use func(*State) error) error {
	dir, err := StateDir()
	if err != nil {
		return err
	}
	l, err := Open(ctx, dir, log)
	if err != nil {
		return err
	}
	return errors.Join(use(l), l.Close())
}

// WithService calls use with the job service of this user, for a command that starts no job. Such a command also works without a
// state, and creates one only for a named connection or the hash key.
func WithService(ctx context.Context, log *slog.Logger, use func(*jobs.Service) error) (err error) {
	dir, _ := StateDir() // "" for a user without a home; With reports that if the state is needed
	service := &jobs.Service{Log: log}
	service.Host = hostOf(dir, func(ctx context.Context, use func(*State) error) error { return With(ctx, log, use) })
	if _, missing := os.Stat(filepath.Join(dir, databaseFile)); dir != "" && missing == nil {
		if l, failure := Open(ctx, dir, log); failure != nil {
			log.Warn("earlier runs are not taken into account", "error", failure)
		} else {
			service = l.Service()
			defer func() {
				if closing := l.Close(); err == nil {
					err = closing
				}
			}()
		}
	}
	service.Host.Connections = connpool.New(connpool.IdleTimeout, connpool.MaxIdle, log)
	defer service.Host.Connections.Close()
	return use(service)
}

// hostOf returns what this machine provides to plugins. with provides the state in dir when a plugin needs it.
func hostOf(dir string, with func(context.Context, func(*State) error) error) jobs.Host {
	hashKey := func(get func(*hashkey.Store, context.Context) ([]byte, error)) func(context.Context) ([]byte, error) {
		return func(ctx context.Context) (key []byte, err error) {
			err = with(ctx, func(l *State) (err error) {
				key, err = get(l.HashKey(), ctx)
				return err
			})
			return key, err
		}
	}
	host := jobs.Host{
		Services:        plugin.Services{Surveys: true, HashKey: hashKey((*hashkey.Store).Key)},
		ExistingHashKey: hashKey((*hashkey.Store).Existing),
		Compatibility:   sync.OnceValues(installedCompatibility),
	}
	host.FindConnection = func(ctx context.Context, name string) (spec *option.Spec, values *conf.Node, err error) {
		err = with(ctx, func(l *State) (err error) {
			spec, values, err = l.Connections().Find(ctx, name)
			return err
		})
		return spec, values, err
	}
	if dir != "" {
		host.StateDirs = Directories(dir)
	}
	return host
}
