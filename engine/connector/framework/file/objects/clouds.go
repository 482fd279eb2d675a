package objects

import (
	"context"
	"maps"
	"slices"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/storage/azure"
	"seikan/storage/gcs"
)

// Azure returns the file system for a plugin block of Azure Blob Storage. identity is the value of azure.KeyIdentity.
func Azure(ctx context.Context, job plugin.Job, opts *option.Values, settings Settings, identity string) (file.System, error) {
	keys := settings.values(opts)
	keys[azure.KeyIdentity] = identity
	c, v := azure.Parse(keys, "")
	if err := settings.problem(opts, "", v.Errors()); err != nil {
		return nil, err
	}
	store, err := azure.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	sys := New(store, c.Endpoint+"/"+c.Container, settings.names(""), job.Guard)
	sys.copiesNew = job.Has(release.ExclusiveCopies)
	return sys, nil
}

// GCS returns the file system for a plugin block of Google Cloud Storage. others is the option with more keys of the storage.
func GCS(ctx context.Context, job plugin.Job, opts *option.Values, settings Settings, others string) (file.System, error) {
	keys := map[string]string{}
	for _, p := range opts.Properties(others) {
		keys[p.Key] = p.Value
	}
	maps.Copy(keys, settings.values(opts))
	c, v := gcs.Parse(keys, "")
	if err := settings.problem(opts, others, v.Errors()); err != nil {
		return nil, err
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if !v.Known(key) {
			ignoreProperty(opts, others, key)
		}
	}
	store, err := gcs.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	return New(store, c.Endpoint+"/"+c.Bucket, settings.names(others), job.Guard), nil
}

// CloudOptions puts options into the group of the connection, and records the release that added the clouds.
func CloudOptions(options []option.Option) []option.Option {
	for i := range options {
		options[i].Group = option.Connection
		options[i].Since = "0.4.0"
	}
	return options
}
