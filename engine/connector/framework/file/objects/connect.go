package objects

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/storage"
	"seikan/storage/oss"
	"seikan/storage/s3"
)

// Setting is a key of a storage and the option of a connector that sets it.
type Setting struct{ Key, Option string }

// Settings are those of a connector.
type Settings []Setting

// values returns the keys of the storage.
func (s Settings) values(opts *option.Values) map[string]string {
	out := map[string]string{}
	for _, x := range s {
		if text := opts.String(x.Option); text != "" {
			out[x.Key] = text
		}
	}
	return out
}

// option returns the option that sets a key. Others are in the map called others.
func (s Settings) option(key, others string) string {
	for _, x := range s {
		if x.Key == key {
			return x.Option
		}
	}
	return others
}

// problem points an error to the option that caused it.
func (s Settings) problem(opts *option.Values, others string, problems []error) error {
	if len(problems) == 0 {
		return nil
	}
	var wrong *storage.KeyError
	if !errors.As(problems[0], &wrong) {
		return problems[0]
	}
	return opts.Problem(s.option(wrong.Key, others), "", "%s", s.names(others).Replace(wrong.Problem))
}

// names replaces keys by options in messages.
func (s Settings) names(others string) *strings.Replacer {
	var pairs []string
	for _, x := range s {
		pairs = append(pairs, x.Key, x.Option)
	}
	return strings.NewReplacer(pairs...)
}

const bucketKey = "s3.bucket"

// BucketName returns the name in the option bucket, which may be a URL with one of the schemes.
func BucketName(opts *option.Values, schemes ...string) string {
	text := opts.String("bucket")
	if scheme, rest, ok := strings.Cut(text, "://"); ok && slices.Contains(schemes, strings.ToLower(scheme)) {
		return strings.TrimSuffix(rest, "/")
	}
	return text
}

// S3 returns the file system for a plugin block of a store with the protocol of S3. given has more keys of the storage, and
// others is the option that they come from.
func S3(
	ctx context.Context, job plugin.Job, opts *option.Values, settings Settings, given map[string]string, others string,
) (file.System, error) {
	all := settings.values(opts)
	for key, value := range given {
		if all[key] == "" || key == bucketKey {
			all[key] = value
		}
	}
	c, v := s3.Parse(all, "")
	if err := settings.problem(opts, others, v.Errors()); err != nil {
		return nil, err
	}
	if others != "" {
		for _, key := range slices.Sorted(maps.Keys(given)) {
			if !v.Known(key) || c.Ignores(key) {
				ignoreProperty(opts, others, key)
			}
		}
	}
	store, err := s3.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	sys := New(store, c.Endpoint+"/"+c.Bucket, settings.names(others), job.Guard)
	sys.misdirected = amazon.IsOwnEndpoint(c.Endpoint) && !amazon.IsOwnEndpoint(c.Login().UsedProfile(ctx).S3Endpoint)
	if sys.misdirected && job.Log != nil {
		job.Log.Warn(ignoredEndpoint)
	}
	return sys, nil
}

const ignoredEndpoint = "the endpoint_url of the AWS profile is ignored, so requests go to Amazon; to use that store, " +
	"set AWS_ENDPOINT_URL_S3 for an s3:// URL, or fs.s3a.endpoint in a job"

// OSS returns the file system for a plugin block of Alibaba Cloud's store.
func OSS(ctx context.Context, job plugin.Job, opts *option.Values, settings Settings) (file.System, error) {
	c, v := oss.Parse(settings.values(opts), "")
	if err := settings.problem(opts, "", v.Errors()); err != nil {
		return nil, err
	}
	store, err := oss.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	return New(store, c.Endpoint+"/"+c.Bucket, settings.names(""), job.Guard), nil
}

// protective matches the properties of Hadoop that say who can read an object.
var protective = lazyregexp.New(`(?i)encrypt|\bacl\b`)

// ignoreProperty reports a property in the map option others that has no effect. Most of them tune Hadoop's client.
func ignoreProperty(opts *option.Values, others, key string) {
	p := opts.Problem(others, "remove it", "%s has no effect", key)
	if protective.MatchString(key) {
		opts.Unfollowed(p)
		return
	}
	opts.Note(p)
}
