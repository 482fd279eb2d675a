package file

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
	"seikan/engine/plugin/location"
)

const gitDir = ".git"

// protectedPlaces returns the local files and directories that no save mode deletes or empties (P15). They are compared by
// identity, so that no link or other spelling hides them.
func protectedPlaces(job plugin.Job) (places []plugin.Dataset) {
	add := func(what, name string) {
		if name != "" {
			places = append(places, plugin.Dataset{Name: what + " " + name, Within: location.Within(name)})
		}
	}
	add("the root directory", "/")
	add("the home directory", os.Getenv("HOME"))
	if account, err := user.Current(); err == nil {
		add("the home directory", account.HomeDir)
	}
	if _, err := os.Stat(job.File); err == nil { // a cluster's job may come from another host
		add("the job file", job.File)
	}
	for _, dir := range job.StateDirs {
		add("the state directory", dir)
	}
	return places
}

// protect makes the sink respect what is protected from a job.
func (s *sink) protect(job plugin.Job) {
	s.guard = job.Guard
	s.protected = sync.OnceValue(func() []plugin.Dataset { return protectedPlaces(job) })
}

// identity returns the last element of within.
func (s *sink) identity(ctx context.Context, p string) string {
	chain := s.within(ctx, p)
	return chain[len(chain)-1]
}

// CheckDeletion implements plugin.DeletionChecker.
func (s *sink) CheckDeletion(ctx context.Context) error {
	if s.scope == scopeAll && s.connector.NodeBound == "" { // checking a SeaTunnel job needs no connection to its target
		return nil
	}
	err := s.checkReplacement(ctx)
	if !errors.As(err, new(plugin.RefusedDeletion)) {
		return nil // the run reports it, or waits for the server
	}
	return err
}

// checkReplacement fails if the sink must not replace the files of path. Partitions are not known before their commit.
func (s *sink) checkReplacement(ctx context.Context) error {
	switch {
	case s.overwrites:
		return s.checkOverwriting() // the other sinks are known by now
	case s.replaces == replacesNothing || strings.Contains(s.dir, "${"):
		return nil
	case s.scope == scopeOwn:
		return s.requireOnlyOwn(ctx)
	case s.scope == scopeAll && s.replaces == replacesAll:
		return s.checkEmptying(ctx, s.dir)
	}
	return nil
}

// listedFiles bounds the message of requireOnlyOwn.
const listedFiles = 200

// requireOnlyOwn fails if files would stay that readers of path take for a part of the new data.
func (s *sink) requireOnlyOwn(ctx context.Context) error {
	found, err := s.replaceable(ctx, s.dir, s.keptDirectories(nil))
	if err != nil || len(found.others) == 0 {
		return err
	}
	names := make([]string, len(found.others))
	for i, e := range found.others {
		names[i] = relative(s.dir, e.Path)
	}
	slices.Sort(names)
	if more := len(names) - listedFiles; more > 0 {
		names = append(names[:listedFiles], fmt.Sprintf("and %d more", more))
	}
	problem := fmt.Errorf("%s has other %s files, which would be read together with the new ones:\n    %s",
		s.shown(s.dir), s.format.Name(), strings.Join(names, "\n    "))
	return retry.Permanent(&advice.Error{Err: plugin.RefusedDeletion{Reason: problem, Confirmable: true}, Separator: "\n  ",
		Advice: advice.New("move them away, or %s to delete them", advice.Set("replace_files", "FORMAT"))})
}

// shown returns a directory for messages, with its bucket if it is in one.
func (s *sink) shown(dir string) string {
	const key = "bucket"
	if !has(s.connector.Options, key) || s.opts.String(key) == "" {
		return dir
	}
	return strings.TrimSuffix(secret.Mask(s.opts.String(key)), "/") + path.Join("/", dir)
}

// checkEmptying fails if something protected would go with the contents of dir.
func (s *sink) checkEmptying(ctx context.Context, dir string) error {
	lost, err := s.findProtected(ctx, dir)
	if err != nil || lost == "" {
		return err
	}
	refused := plugin.RefusedDeletion{Reason: advice.Errorf("the save mode would delete everything in %s, but %s is protected",
		advice.Place(s.shown(dir)), advice.Place(lost))}
	return retry.Permanent(advice.Add(refused, "write to a directory that has only the job's files, or %s",
		advice.Set("replace_files", "OWN")))
}

// findProtected names something protected that dir is or contains, or returns "".
func (s *sink) findProtected(ctx context.Context, dir string) (string, error) {
	resolved := dir
	if local, ok := s.sys.(Absolute); ok && s.connector.NodeBound != "" {
		resolved = local.Absolute(dir)
		if err := s.guard.Tree("empty", resolved); err != nil { // RemoveAll would refuse only after other files are gone
			return "", err
		}
		if target, err := filepath.EvalSymlinks(resolved); err == nil {
			resolved = target
		}
	}
	id := s.identity(ctx, dir)
	for _, place := range s.protected() {
		if slices.Contains(place.Within, id) {
			return place.Name, nil
		}
	}
	if repository := repositoryOf(resolved); repository != "" {
		return repository, nil
	}
	return s.findRepository(ctx, dir)
}

// findRepository returns the path of a .git below dir, or "".
func (s *sink) findRepository(ctx context.Context, dir string) (found string, err error) {
	visit := func(e Info) bool {
		if found == "" {
			found = repositoryOf(e.Path)
		}
		return found == "" && path.Base(e.Path) != hiddenTemp
	}
	lister, ok := s.sys.(Lister)
	if !ok {
		err = s.walk(ctx, dir, visit)
		return found, err
	}
	err = lister.Files(ctx, dir, func(e Info) error {
		visit(e)
		return nil
	})
	return found, writeError("list", dir, err)
}

// repositoryOf returns a path up to its element .git, or "" if it has none.
func repositoryOf(p string) string {
	names := strings.Split(path.Clean(p), "/")
	return strings.Join(names[:slices.Index(names, gitDir)+1], "/")
}
