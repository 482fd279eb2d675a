package node

import (
	"path/filepath"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/engine/plugin/pathguard"
)

// privateOf returns the paths that jobs must not access: the node's state, its keys, and the directories of its
// configuration files, since secrets that these refer to are usually stored next to them.
func privateOf(c *config.Config) pathguard.Paths {
	paths := []string{c.StateDir, c.ClusterKeyFile, c.ClusterKeyFile + cluster.FormerKeySuffix, c.TLS.Key}
	for _, f := range c.Files {
		if f.Found {
			paths = append(paths, filepath.Dir(f.Path))
		}
	}
	return pathguard.Of(paths...).Within(c.AllowedFolders...)
}
