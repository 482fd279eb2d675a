package setupcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/certs"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/join"
	"seikan/appliance/node"
	"seikan/appliance/relocation"
	"seikan/db/backup"
	"seikan/engine/foundation/cloud"
	"seikan/storage"
	"seikan/storage/open"
)

// setupStepName is the hidden command with which setup acts as the node's user. Root may use storage that the node cannot, and
// would own the files that it writes.
const setupStepName = "setup-step"

// What a setupStep does.
const (
	stepBelongings = "belongings" // name the jobs and secrets in the state
	stepStorage    = "storage"    // test the storages
	stepRequest    = "request"    // ask the node for the built-in authority
	stepEnroll     = "enroll"     // replace the node's identity
)

// setupStep is the standard input of setupStepName.
type setupStep struct {
	Do       string
	Role     config.Role
	StateDir string
	Files    map[string][]byte // in place of those on disk, by absolute path

	Folder      string // the identity that a checkpoint directory must have; "": any
	FolderPath  string // where the test has found Folder
	FindBackups bool

	Admission  join.Admission
	PrivateKey []byte
}

// stepResult is the standard output of setupStepName.
type stepResult struct {
	Error      string
	Denied     bool // Error is about permissions
	Belongings []string
	Backup     time.Time // when the newest one was taken; zero: there is none
	Kept       string    // the directory with the former state
}

// StepCommand returns the hidden command with which setup runs a step as the user of the node.
func StepCommand(t *terminal.Terminal) *cobra.Command {
	return &cobra.Command{Use: setupStepName, Hidden: true, Args: cobra.NoArgs, RunE: func(c *cobra.Command, _ []string) error {
		var s setupStep
		if err := json.NewDecoder(t.In).Decode(&s); err != nil {
			return fmt.Errorf("read the step: %w", err)
		}
		out, err := s.run(c.Context())
		if err != nil {
			out.Error = err.Error()
			out.Denied = errors.Is(err, os.ErrPermission)
		}
		return json.NewEncoder(t.Out).Encode(out)
	}}
}

func (s setupStep) run(ctx context.Context) (out stepResult, err error) {
	switch s.Do {
	case stepBelongings:
		out.Belongings, err = cluster.Belongings(ctx, s.StateDir)
	case stepStorage:
		out.Backup, err = s.testStorages(ctx)
	case stepRequest:
		err = s.request()
	case stepEnroll:
		out.Kept, err = s.enroll()
	default:
		err = fmt.Errorf("unknown step %q", s.Do)
	}
	return out, err
}

func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

func (s setupStep) read(path string) ([]byte, error) {
	if text, planned := s.Files[absolute(path)]; planned {
		return text, nil
	}
	return os.ReadFile(path)
}

// storageWithin limits the test of one storage.
const storageWithin = 20 * time.Second

// testStorages writes to the storages of the planned configuration. With FindBackups, it returns the time of the newest backup.
func (s setupStep) testStorages(ctx context.Context) (newest time.Time, err error) {
	cfg, problems := config.Load(config.Options{Role: s.Role, ReadFile: s.read})
	if err := problems.Err(); err != nil {
		return newest, err
	}
	for _, g := range cfg.Given() {
		if g.Undefined() && open.IsSecret(g.Path[len(g.Path)-1]) {
			return newest, fmt.Errorf("%s refers to a file that this user cannot read, or to a variable that the service lacks: "+
				"give the user access to the file, or set the variable in /etc/default/seikan", g.Key())
		}
	}
	defer cloud.Enforce(cfg.Cloud)()
	checkpoints, err := testStorage(ctx, cfg.Checkpoint.Storage, s.Folder)
	if err != nil {
		return newest, fmt.Errorf("the checkpoint storage %s: %w", cfg.Checkpoint.Storage, err)
	}
	defer checkpoints.Close()
	if !cfg.MapStore.Enabled || cfg.Role == config.Worker {
		return newest, nil
	}
	backups, err := testStorage(ctx, cfg.MapStore.Storage, "")
	if err != nil {
		return newest, fmt.Errorf("the backup storage %s: %w", cfg.MapStore.Storage, err)
	}
	defer backups.Close()
	if !s.FindBackups {
		return newest, nil
	}
	return newestBackupIn(ctx, backups, cfg)
}

// testStorage returns a storage that works. folder is the identity that a directory must have, or "".
func testStorage(ctx context.Context, c config.Storage, folder string) (storage.Store, error) {
	settings, err := c.Settings()
	if err != nil {
		return nil, err
	}
	notShared := errors.New("it is not the directory that the cluster uses: mount the shared one there")
	if _, err := os.Stat(settings.Location); folder != "" && errors.Is(err, os.ErrNotExist) { // opening would create it
		return nil, notShared
	}
	probing, cancel := context.WithTimeout(ctx, storageWithin)
	defer cancel()
	store, err := open.Open(probing, settings)
	if err != nil {
		return nil, err
	}
	if dir := storage.FolderOf(store); dir != nil && folder != "" {
		var found string
		if found, err = dir.Identity(probing); err == nil && found != folder {
			err = notShared
		}
	}
	if err == nil {
		_, err = open.Probe(probing, store)
	}
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

// newestBackupIn returns the time of the backup that a new cluster would start with, and an error if it could not start.
func newestBackupIn(ctx context.Context, store storage.Store, cfg *config.Config) (time.Time, error) {
	const otherPlace = "for a new cluster, choose another --namespace"
	key, err := cluster.ReadKey(cfg.ClusterKeyFile)
	if err != nil {
		return time.Time{}, err
	}
	own := backup.Selector{Folder: cfg.MapStore.ClusterName, Cluster: cfg.ClusterName}
	err = backup.EnsureAbandoned(ctx, store, own)
	if errors.Is(err, backup.ErrAlive) {
		return time.Time{}, fmt.Errorf("%s has the backups of a running cluster: to join it, use seikan setup --join; %s", store, otherPlace)
	}
	if err != nil {
		return time.Time{}, err
	}
	found, err := backup.Newest(ctx, store, key, own)
	switch {
	case errors.Is(err, backup.ErrNoBackup):
		return time.Time{}, nil
	case errors.Is(err, backup.ErrKey):
		return time.Time{}, fmt.Errorf("%s has the backups of a cluster with another key: to restore it, copy its key to %s first; %s",
			store, cfg.ClusterKeyFile, otherPlace)
	}
	return found.Taken, err
}

// request asks the node for the authority. It puts aside a certificate that is left from a cleared state, and may be revoked.
func (s setupStep) request() error {
	folder := certs.FolderOf(s.StateDir)
	if folder.Active() {
		if err := os.Rename(string(folder), string(folder)+".bak-"+time.Now().Format("20060102-150405")); err != nil {
			return err
		}
	}
	return folder.Request()
}

// enroll puts the former state aside, and gives the node the identity that the cluster has admitted.
func (s setupStep) enroll() (kept string, err error) {
	if err := os.MkdirAll(s.StateDir, 0o750); err != nil {
		return "", err
	}
	kept, err = cluster.Vacate(s.StateDir, time.Now())
	if err != nil {
		return kept, fmt.Errorf("move the former state aside: %w", err)
	}
	if err := relocation.Forget(s.StateDir); err != nil {
		return kept, err
	}
	if s.Folder != "" {
		if err := node.RememberSharedFolder(s.StateDir, s.FolderPath, s.Folder); err != nil {
			return kept, err
		}
	}
	return kept, certs.FolderOf(s.StateDir).Write(s.PrivateKey, s.Admission.Issued)
}
