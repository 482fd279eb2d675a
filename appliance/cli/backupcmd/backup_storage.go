package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/doctorcmd"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/setupcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/db/backup"
	"seikan/storage"
	"seikan/storage/azure"
	"seikan/storage/open"
)

// backupPlace says where backups are stored and with which key they are encrypted.
type backupPlace struct {
	url, cluster, keyFile string
	role                  string // of this host's node; "" is explained at load
	instance              string // of seikan@; "" is explained at installed.TargetNode
	here                  bool   // --instance was given
	writes                bool   // a backup is created, and its directory if necessary
	set                   []string
	plain                 bool
	restores              bool // a backup is restored to the state directory of the node
}

func (p *backupPlace) flags(c *cobra.Command, name string) {
	f := c.Flags()
	f.StringVar(&p.url, name, "", "`URL` of the map-store's namespace: file:///dir, s3a://bucket/dir, az://…, gs://…, oss://…, swift://…, hdfs://host:port/dir\n(default: the map-store of hazelcast.yaml, or that of hazelcast-master.yaml if it has none)")
	f.StringVarP(&p.role, "role", "r", "", "read the configuration of this host's node with this `ROLE`: master, worker or master_and_worker")
	f.StringVar(&p.instance, "instance", "", installed.InstanceUsage)
	f.StringVar(&p.keyFile, "key-file", "", "`FILE` with the cluster key (default: as configured)")
	f.StringArrayVar(&p.set, "set", nil, "`KEY=VALUE` of the storage, such as fs.s3a.endpoint (repeatable)")
	f.BoolVar(&p.plain, "unencrypted", false, "backups are not encrypted, even if there is a cluster key")
}

func (p *backupPlace) folderFlag(c *cobra.Command) {
	c.Flags().StringVar(&p.cluster, "cluster", "", "`NAME` of the folder with the backups (default: clusterName of the map-store, otherwise the cluster's name)")
}

// load reads the configuration of this host's node, as the packages' unit does. A master without
// tasks has its map-store in hazelcast-master.yaml, so that file is used if neither a role nor a URL
// is given and hazelcast.yaml has no map-store. Warnings are left to seikan config check.
func (p *backupPlace) load(t *terminal.Terminal) (*config.Config, bool, error) {
	// Only a command that changes the node must know which one it is.
	o, err := installed.TargetNode(config.Options{Role: config.Role(p.role), Executable: t.Executable()}, p.instance, p.here || !p.restores)
	if err != nil {
		return nil, false, err
	}
	cfg, ok := installed.LoadQuietly(t, o)
	if !ok || p.role != "" || p.url != "" || cfg.MapStore.Enabled || p.instance != "" {
		return cfg, ok, nil
	}
	o.Role = config.Master
	master, problems := config.Load(o)
	if !master.MapStore.Enabled {
		return cfg, ok, nil
	}
	fmt.Fprintln(t.Err, "hazelcast.yaml has no map-store: using the one in hazelcast-master.yaml, as with --role master")
	if problems.Err() != nil {
		t.ShowFiles(problems)
	}
	return master, problems.Err() == nil, nil
}

// with opens the storage of the URL, with the keys of the configured map-store, and calls f.
func (p *backupPlace) with(ctx context.Context, t *terminal.Terminal, f func(openedBackups) error) error {
	if p.role != "" {
		if err := setupcmd.CheckRole(p.role); err != nil {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--role %q: %w", p.role, err)}
		}
	}
	cfg, ok, err := p.load(t)
	if err != nil {
		return err
	}
	if !ok && p.url == "" {
		return exit.Error{Code: exit.Config}
	}
	if p.url == "" && !cfg.MapStore.Enabled {
		file := "hazelcast.yaml"
		if cfg.Role != config.Hybrid {
			file = "hazelcast-" + string(cfg.Role) + ".yaml"
		}
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s has no map-store: give the URL of the backups with --storage (restore: --from), or read the files of another role with --role", file)}
	}
	if p.restores && ok {
		fmt.Fprintf(t.Err, "restoring to the node with state directory %s\n", cfg.StateDir)
		if err := installed.CheckOwner(cfg.StateDir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	given := maps.Clone(cfg.MapStore.Storage.Keys)
	if given == nil {
		given = map[string]string{}
	}
	if err := p.place(given); err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	settings, problems := open.Parse("hdfs", given)
	if len(problems) > 0 {
		return exit.Error{Code: exit.Config, Err: fmt.Errorf("backup storage: %w", errors.Join(problems...))}
	}
	if settings.Kind == open.Local && !p.writes { // a missing mount must not look like an empty storage
		if _, err := os.Stat(settings.Location); err != nil {
			return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("open the backup storage: %w", err)}
		}
	}
	key, err := p.key(cfg)
	if err != nil {
		return err
	}
	if cfg.MapStore.Enabled {
		defer doctorcmd.UseChainOf(cfg)()
	}
	store, err := open.Open(ctx, settings)
	if err != nil {
		return err
	}
	folder := cmp.Or(p.cluster, cfg.MapStore.ClusterName, cfg.ClusterName)
	err = p.explainKey(f(openedBackups{store, folder, key, cfg, ok}), cfg)
	if errors.Is(err, backup.ErrNoBackup) {
		err = exit.Error{Code: exit.NotFound, Err: suggestCluster(ctx, store, folder, err)}
	}
	return errors.Join(err, store.Close())
}

// explainKey adds to an error about the cluster key which flags to use.
func (p *backupPlace) explainKey(err error, cfg *config.Config) error {
	switch path := cmp.Or(p.keyFile, cfg.ClusterKeyFile); {
	case !errors.Is(err, backup.ErrKey):
		return err
	case p.plain:
		return fmt.Errorf("%w: omit --unencrypted to use the cluster key", err)
	case path == "":
		return fmt.Errorf("%w: give it with --key-file FILE", err)
	default:
		return fmt.Errorf("%w (tried %s): give another key with --key-file FILE, or use --unencrypted for backups without encryption", err, path)
	}
}

// place adds the URL and the --set pairs to the keys of the storage.
func (p *backupPlace) place(given map[string]string) error {
	scheme, rest, hasScheme := strings.Cut(p.url, "://")
	kinds := map[string][2]string{"s3": {open.S3, "s3.bucket"}, "s3a": {open.S3, "s3.bucket"}, "s3n": {open.S3, "s3.bucket"},
		"oss": {open.OSS, "oss.bucket"}, "swift": {open.Swift, "swift.container"}, "gs": {open.GCS, "gcs.bucket"}}
	kind, bucket := kinds[strings.ToLower(scheme)], ""
	switch {
	case p.url == "":
	case !hasScheme || strings.EqualFold(scheme, "file"):
		path := p.url
		if !hasScheme && !strings.HasPrefix(path, "file:") {
			abs, err := filepath.Abs(path)
			if err != nil {
				return err
			}
			path = abs
		}
		given["storage.type"] = open.Local
		given["namespace"] = path
		given["fs.defaultFS"] = "file:///"
	case strings.EqualFold(scheme, "hdfs"):
		host, path, _ := strings.Cut(rest, "/")
		if host == "" {
			return errors.New("hdfs:// without a host: expected hdfs://host:port/dir")
		}
		given["storage.type"] = open.HDFS
		given["fs.defaultFS"] = "hdfs://" + host
		given["namespace"] = "/" + path
	case slices.Contains(azure.Schemes, strings.ToLower(scheme)):
		if err := placeInAzure(given, rest); err != nil {
			return err
		}
	case kind[0] != "":
		bucket, rest, _ = strings.Cut(rest, "/")
		if bucket == "" {
			return fmt.Errorf("%[1]s:// without a bucket or container: expected %[1]s://name/dir", strings.ToLower(scheme))
		}
		given["storage.type"], given["namespace"] = kind[0], "/"+rest
		given[kind[1]] = strings.ToLower(scheme) + "://" + bucket
		if kind[0] == open.Swift {
			given[kind[1]] = bucket
		}
	default:
		return fmt.Errorf("%q: expected file, s3a, az, abfss, gs, oss, swift or hdfs before ://", (&url.URL{Scheme: scheme}).Redacted())
	}
	for _, pair := range p.set {
		key, value, ok := strings.Cut(pair, "=")
		if !ok {
			return fmt.Errorf("--set %s: expected KEY=VALUE", key)
		}
		given[key] = value
	}
	return nil
}

// placeInAzure adds what follows the scheme of a URL to the keys of the storage.
func placeInAzure(given map[string]string, location string) error {
	if strings.Contains(location, "?") {
		return errors.New("the URL must not have parameters; put a SAS into AZURE_STORAGE_SAS_TOKEN")
	}
	authority, folder, _ := strings.Cut(location, "/")
	configured := given[azure.KeyAccount]
	if configured != "" && !strings.Contains(authority, "@") {
		authority += "@" + configured
	}
	keys := azure.Locate(authority)
	if keys[azure.KeyAccount] != configured {
		delete(given, azure.KeyEndpoint)
	}
	maps.DeleteFunc(keys, func(key, value string) bool { return value == "" && key != azure.KeyContainer })
	maps.Copy(given, keys)
	given["storage.type"], given["namespace"] = open.Azure, "/"+folder
	return nil
}

// key reads the cluster key. It returns nil if there is none, which is an error only if a backup needs it.
func (p *backupPlace) key(cfg *config.Config) ([]byte, error) {
	path := p.keyFile
	if path == "" {
		path = cfg.ClusterKeyFile
	}
	if p.plain || path == "" {
		return nil, nil
	}
	key, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) && p.keyFile == "" {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the cluster key: %w", err)
	}
	return key, nil
}

// openedBackups is a storage with the backups of one cluster.
type openedBackups struct {
	store  storage.Store
	folder string
	key    []byte
	cfg    *config.Config
	valid  bool // cfg can be used for a node
}

// selector selects every backup in the folder, of whichever cluster: the user has chosen the folder.
func (o openedBackups) selector() backup.Selector { return backup.Selector{Folder: o.folder} }

// suggestCluster adds to an error which other clusters have backups in the storage.
func suggestCluster(ctx context.Context, store storage.Store, folder string, err error) error {
	names, lerr := backup.ListClusters(ctx, store)
	names = slices.DeleteFunc(names, func(n string) bool { return n == folder })
	switch {
	case lerr != nil:
		return errors.Join(err, lerr)
	case len(names) > 0:
		return fmt.Errorf("%w; backups of %s exist: choose one with --cluster NAME", err, strings.Join(names, ", "))
	}
	return err
}
