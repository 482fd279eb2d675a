package hive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

func affinity(locations ...hadoop.Location) (a plugin.NodeAffinity) {
	for _, l := range locations {
		if l.IsLocal() {
			a.Reason = "the Hive table is on the file system of one node"
			a.Paths = append(a.Paths, l.Path)
		}
	}
	return a
}

// system returns the file system of a location.
func (c *cluster) system(ctx context.Context, l hadoop.Location) (file.System, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := l.Scheme + "://" + l.Authority
	if c.systems[key] == nil {
		sys, err := c.settings.Open(ctx, l)
		if err != nil {
			return nil, retry.Permanent(fmt.Errorf("open %s with the settings of %s: %w", l, confKey, err))
		}
		c.systems[key] = sys
	}
	return c.systems[key], nil
}

func (c *cluster) exists(ctx context.Context, l hadoop.Location) (bool, error) {
	sys, err := c.system(ctx, l)
	if err != nil {
		return false, err
	}
	if _, err = sys.Stat(ctx, l.Path); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// dataset identifies a directory as the file connectors do, so that no job can replace what it reads through either.
func (c *cluster) dataset(ctx context.Context, name string, l hadoop.Location) plugin.Dataset {
	sys, _ := c.system(ctx, l) // the job fails later
	if locator, ok := sys.(file.Locator); ok {
		return plugin.Dataset{Name: name, Within: locator.Within(ctx, l.Path)}
	}
	return plugin.Dataset{Name: name, Within: []string{l.String()}}
}
