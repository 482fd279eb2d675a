package hadoop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/objects"
	"seikan/engine/connector/hdfsfile"
	"seikan/engine/connector/localfile"
	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/pathguard"
	"seikan/storage"
	"seikan/storage/hdfs"
	"seikan/storage/oss"
	"seikan/storage/s3"
)

// Settings have the addresses and logins of file systems.
type Settings struct {
	Site                    map[string]string // as in the *-site.xml files; not nil
	User                    string            // for HDFS without Kerberos; "" for the default
	Principal, Keytab, Krb5 string            // the caller checks that the job may read the files
	Guard                   pathguard.Paths
	Options                 *option.Values // the block at which a failed login is reported
	// Identity, unless it is nil, replaces the access key InPlaceOf of an S3 store, or the default chain if InPlaceOf is "".
	Identity  *amazon.Identity
	InPlaceOf string
}

// ReadSites adds the settings of a file, or of the *-site.xml files of a directory, to Site. It does nothing for "".
func (s Settings) ReadSites(path string) error {
	path = strings.TrimPrefix(path, "file://")
	if path == "" {
		return nil
	}
	files, err := hdfs.SiteFiles(path)
	for _, name := range files {
		err = errors.Join(err, s.Guard.Path("open", name))
	}
	if err != nil {
		return err
	}
	settings, err := hdfs.ReadSites(path)
	maps.Copy(s.Site, settings)
	return err
}

// Open returns the file system of a location. It does not connect.
func (s Settings) Open(ctx context.Context, l Location) (file.System, error) {
	if l.isAzure() || l.Scheme == "gs" {
		return s.openCloud(ctx, l)
	}
	site := maps.Clone(s.Site)
	switch l.Scheme {
	case "file":
		return localfile.System{Private: s.Guard}, nil
	case "hdfs":
		maps.DeleteFunc(site, func(key, _ string) bool { return !strings.Contains(key, ".") }) // the storage's own keys name files that Guard has not seen
		site["remote_user"] = s.User
		if l.Authority != "" {
			site["fs.defaultFS"] = "hdfs://" + l.Authority
		}
		if !strings.EqualFold(site["hadoop.security.authentication"], "simple") {
			site["kerberos_principal"] = s.Principal
			site["kerberos_keytab_path"] = s.Keytab
			site["krb5_path"] = s.Krb5
		}
		config, values := hdfs.Parse(site, "/")
		for _, err := range values.Errors() {
			if invalid, ok := errors.AsType[*storage.KeyError](err); ok { // a job's keys lack the prefix of the storage's
				invalid.Key = strings.TrimPrefix(invalid.Key, "seatunnel.hadoop.")
			}
		}
		if err := errors.Join(values.Errors()...); err != nil {
			return nil, err
		}
		return hdfsfile.NewSystem(config, s.Options, s.Guard), nil
	case "oss":
		site["oss.bucket"], _, _ = strings.Cut(l.Authority, ".")
		config, values := oss.Parse(site, "")
		if err := errors.Join(values.Errors()...); err != nil {
			return nil, err
		}
		store, err := oss.Open(ctx, config)
		return objects.New(store, config.Endpoint+"/"+config.Bucket, strings.NewReplacer(), s.Guard), err
	}
	keys, err := s3Keys(l, site)
	if err != nil {
		return nil, err
	}
	keys["s3.bucket"] = l.Authority
	config, values := s3.Parse(keys, "")
	if err := errors.Join(values.Errors()...); err != nil {
		return nil, err
	}
	if config.Access == s.InPlaceOf && config.Role == "" && (len(config.Providers) == 0 || config.Providers[0] == amazon.FromKeys) {
		config.Identity = s.Identity
	}
	store, err := s3.Open(ctx, config)
	if err != nil {
		return nil, err
	}
	endpoint := cmp.Or(config.Endpoint, "https://s3."+config.Region+".amazonaws.com") // as S3File identifies the bucket
	return objects.New(store, endpoint+"/"+config.Bucket, strings.NewReplacer(), s.Guard), nil
}

// s3Keys returns the S3A settings for a store with the protocol of S3.
func s3Keys(l Location, site map[string]string) (map[string]string, error) {
	compatible := func(endpoint, region string, required ...string) (map[string]string, error) {
		for _, key := range required {
			if site[key] == "" {
				return nil, fmt.Errorf("%s is missing", key)
			}
		}
		return map[string]string{"fs.s3a.endpoint": endpoint, "fs.s3a.endpoint.region": region, "fs.s3a.access.key": site[required[0]], "fs.s3a.secret.key": site[required[1]]}, nil
	}
	switch l.Scheme {
	case "s3", "s3a", "s3n":
		keys := maps.Clone(site)
		for key, value := range site {
			if name, ok := strings.CutPrefix(key, "fs.s3a.bucket."+l.Authority+"."); ok {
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
	return nil, fmt.Errorf("the file system %q is not supported; only hdfs, s3, s3a, abfss, az, gs, oss, cosn, obs and file are", l.Scheme)
}
