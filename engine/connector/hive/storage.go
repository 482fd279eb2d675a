package hive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"strings"

	"seikan/engine/connector/file"
	"seikan/engine/connector/file/objects"
	"seikan/engine/connector/hdfsfile"
	"seikan/engine/connector/localfile"
	"seikan/engine/plugin"
	"seikan/storage/hdfs"
	"seikan/storage/oss"
	"seikan/storage/s3"
)

// location is a Hadoop path. It looks like a URL, but is not percent-encoded.
type location struct{ scheme, authority, path string }

func parseLocation(text string) (l location) {
	if scheme, rest, ok := strings.Cut(text, ":"); ok && !strings.Contains(scheme, "/") {
		l.scheme, text = strings.ToLower(scheme), rest
	}
	if rest, ok := strings.CutPrefix(text, "//"); ok {
		l.authority, text, _ = strings.Cut(rest, "/")
	}
	l.path = path.Clean("/" + text)
	return l
}

func (l location) String() string { return l.scheme + "://" + l.authority + l.path }

func (l location) join(name string) location {
	l.path = path.Join(l.path, name)
	return l
}

func (l location) isLocal() bool { return l.scheme == "file" }

func affinity(locations ...location) (a plugin.NodeAffinity) {
	for _, l := range locations {
		if l.isLocal() {
			a.Reason, a.Paths = "the Hive table is on the file system of one node", append(a.Paths, l.path)
		}
	}
	return a
}

// system returns the file system of a location.
func (c *cluster) system(ctx context.Context, l location) (file.System, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := l.scheme + "://" + l.authority
	if c.systems[key] == nil {
		sys, err := c.openSystem(ctx, l)
		if err != nil {
			return nil, plugin.Permanent(fmt.Errorf("open %s with the settings of %s: %w", l, confKey, err))
		}
		c.systems[key] = sys
	}
	return c.systems[key], nil
}

func (c *cluster) openSystem(ctx context.Context, l location) (file.System, error) {
	site := maps.Clone(c.config.Site)
	switch l.scheme {
	case "file":
		return localfile.System{Private: c.guard}, nil
	case "hdfs":
		if site["remote_user"] = c.User(); l.authority != "" {
			site["fs.defaultFS"] = "hdfs://" + l.authority
		}
		if !strings.EqualFold(site["hadoop.security.authentication"], "simple") {
			site["kerberos_principal"], site["kerberos_keytab_path"], site["krb5_path"] = c.config.Principal, c.config.Keytab, c.config.Krb5
		}
		config, values := hdfs.Parse(site, "/")
		if err := errors.Join(values.Errors()...); err != nil {
			return nil, errors.New(strings.ReplaceAll(err.Error(), "seatunnel.hadoop.", ""))
		}
		return hdfsfile.NewSystem(config, c.opts), nil
	case "oss":
		site["oss.bucket"], _, _ = strings.Cut(l.authority, ".")
		config, values := oss.Parse(site, "")
		if err := errors.Join(values.Errors()...); err != nil {
			return nil, err
		}
		store, err := oss.Open(ctx, config)
		return objects.New(store, config.Endpoint+"/"+config.Bucket, strings.NewReplacer()), err
	}
	keys, err := s3Keys(l, site)
	if err != nil {
		return nil, err
	}
	keys["s3.bucket"] = l.authority
	config, values := s3.Parse(keys, "")
	if err := errors.Join(values.Errors()...); err != nil {
		return nil, err
	}
	store, err := s3.Open(ctx, config)
	endpoint := cmp.Or(config.Endpoint, "https://s3."+config.Region+".amazonaws.com") // as S3File identifies the bucket
	return objects.New(store, endpoint+"/"+config.Bucket, strings.NewReplacer()), err
}

// s3Keys returns the S3A settings for a store with the protocol of S3.
func s3Keys(l location, site map[string]string) (map[string]string, error) {
	compatible := func(endpoint, region string, required ...string) (map[string]string, error) {
		for _, key := range required {
			if site[key] == "" {
				return nil, fmt.Errorf("%s is missing", key)
			}
		}
		return map[string]string{"fs.s3a.endpoint": endpoint, "fs.s3a.endpoint.region": region, "fs.s3a.access.key": site[required[0]], "fs.s3a.secret.key": site[required[1]]}, nil
	}
	switch l.scheme {
	case "s3", "s3a", "s3n":
		keys := maps.Clone(site)
		for key, value := range site {
			if name, ok := strings.CutPrefix(key, "fs.s3a.bucket."+l.authority+"."); ok {
				keys["fs.s3a."+name] = value
			}
		}
		return keys, nil
	case "cos", "cosn":
		region := site["fs.cosn.bucket.region"]
		return compatible(cmp.Or(site["fs.cosn.bucket.endpoint_suffix"], "cos."+region+".myqcloud.com"), region, "fs.cosn.userinfo.secretId", "fs.cosn.userinfo.secretKey", "fs.cosn.bucket.region")
	case "obs":
		_, host, _ := strings.Cut(site["fs.obs.endpoint"], "obs.")
		region, _, _ := strings.Cut(host, ".")
		return compatible(site["fs.obs.endpoint"], region, "fs.obs.access.key", "fs.obs.secret.key", "fs.obs.endpoint")
	}
	return nil, fmt.Errorf("the file system %q is not supported; only hdfs, s3, s3a, oss, cosn, obs and file are", l.scheme)
}

func (c *cluster) exists(ctx context.Context, l location) (bool, error) {
	sys, err := c.system(ctx, l)
	if err != nil {
		return false, err
	}
	if _, err = sys.Stat(ctx, l.path); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// dataset identifies a directory as the file connectors do, so that no job can replace what it reads through either.
func (c *cluster) dataset(ctx context.Context, name string, l location) plugin.Dataset {
	sys, _ := c.system(ctx, l) // the job fails later
	if locator, ok := sys.(file.Locator); ok {
		return plugin.Dataset{Name: name, Within: locator.Within(ctx, l.path)}
	}
	return plugin.Dataset{Name: name, Within: []string{l.String()}}
}
