package config

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/storage"
	"seikan/storage/open"
)

// Storage is a storage for checkpoints or backups.
type Storage struct {
	Kind     string // one of open.Kinds, "" for none
	Location string // without secrets
	Keytab   string // path of the Kerberos keytab, or ""
	KeyFile  string // path of Google's credentials, or ""
	Keys     map[string]string
	outside  string // the type outside the keys, see open.Parse
}

// String returns the location without secrets.
func (s Storage) String() string {
	if s.Location == "" {
		return "none"
	}
	return s.Location
}

// Settings returns the settings to open the storage.
func (s Storage) Settings() (open.Settings, error) {
	settings, wrong := open.Parse(s.outside, s.Keys)
	return settings, errors.Join(wrong...)
}

// storageInput is a plugin-config or the properties of a map-store.
type storageInput struct {
	where     string // its name in messages
	pos       conf.Pos
	pairs     []option.Pair
	kind      string // the type outside the keys, see open.Parse
	namespace string // the default
	local     string // the default on the local disk
	base      string // start of a relative namespace on the local disk
}

type storageReader struct {
	storageInput
	at       map[string]conf.Pos
	keys     map[string]string
	problems *conf.Diagnostics
}

// readStorage checks the keys, which package open defines.
func readStorage(in storageInput, ps *conf.Diagnostics) Storage {
	r := &storageReader{storageInput: in, at: map[string]conf.Pos{}, keys: map[string]string{}, problems: ps}
	for _, p := range in.pairs {
		r.keys[p.Key], r.at[p.Key] = strings.TrimSpace(p.Value), p.Pos
	}
	kind := open.KindOf(in.kind, r.keys)
	r.keys["namespace"] = r.namespaceOf(kind)
	if given := strings.ToLower(r.keys["storage.type"]); in.kind == "localfile" && given != "" && given != open.Local {
		r.warn("storage.type", codeStorage, "set checkpoint.storage.type: hdfs to use it", "storage.type has no effect: localfile stores checkpoints on the local disk")
	}
	settings, wrong := open.Parse(in.kind, r.keys)
	for _, err := range wrong {
		r.fail(kind, err)
	}
	for _, key := range []string{"s3.bucket", "oss.bucket", "swift.container"} {
		name := r.keys[key]
		if _, rest, hasScheme := strings.Cut(name, "://"); hasScheme {
			name = rest
		}
		if _, inside, _ := strings.Cut(name, "/"); inside != "" {
			r.warn(key, codeStorage, "use namespace for a directory", "the directory %q in %s is ignored", inside, key)
		}
	}
	r.unknown(settings)
	return Storage{Kind: settings.Kind, Location: settings.Location, Keytab: settings.Keytab, KeyFile: settings.KeyFile,
		Keys: r.keys, outside: in.kind}
}

// namespaceOf returns the namespace with a trailing slash.
func (r *storageReader) namespaceOf(kind string) string {
	n := r.keys["namespace"]
	if kind != open.Local {
		if n == "" {
			n = r.namespace
		}
		return strings.TrimSuffix(path.Clean("/"+n), "/") + "/"
	}
	if n == "" {
		n = r.local
	}
	if !filepath.IsAbs(n) && !strings.HasPrefix(n, "file:") {
		n = filepath.Join(r.base, n)
	}
	if clean := filepath.Clean(strings.TrimPrefix(n, "file:")); clean == "/tmp" || strings.HasPrefix(clean, "/tmp/") || strings.HasPrefix(clean, "/var/tmp/") {
		r.warn("namespace", codeUnsafe, "temporary files are deleted at boot and by cleaners", "%s is in %s", r.where, n)
	}
	return strings.TrimSuffix(n, "/") + "/"
}

func (r *storageReader) posOf(kind, key string) conf.Pos {
	names := []string{key}
	for _, k := range open.Keys(kind) {
		if k.Name == key {
			names = append(names, k.Aliases...)
		}
	}
	for _, name := range names {
		if p, ok := r.at[name]; ok {
			return p
		}
	}
	return r.pos
}

func (r *storageReader) fail(kind string, err error) {
	p := conf.Diagnostic{Code: codeStorage, Pos: r.pos, Message: fmt.Sprintf("%s: %v", r.where, err)}
	if wrong, ok := errors.AsType[*storage.KeyError](err); ok {
		p.Pos = r.posOf(kind, wrong.Key)
	}
	r.problems.Add(p)
}

func (r *storageReader) warn(key, code, label, format string, args ...any) {
	r.problems.Add(conf.Diagnostic{Code: code, Pos: r.posOf("", key), Label: label, Warning: true, Message: fmt.Sprintf(format, args...)})
}

func (r *storageReader) unknown(s open.Settings) {
	var known []string
	for _, k := range open.Keys(s.Kind) {
		known = append(append(known, k.Name), k.Aliases...)
	}
	for _, key := range s.Unknown {
		near := option.Nearest(key, known)
		if near == "" && slices.ContainsFunc([]string{"fs.", "dfs.", "hadoop.", "ipc."}, func(p string) bool { return strings.HasPrefix(key, p) }) {
			continue // a key of Hadoop, which other storages may use
		}
		label := "ignored"
		if near != "" {
			label = fmt.Sprintf("did you mean %q?", near)
		}
		r.warn(key, "CFG-012", label, "unknown key %q of %s", key, r.where)
	}
}

// noteStorage records the given keys that have no effect.
func (l *loader) noteStorage(prefix, kind string, pairs []option.Pair) {
	for _, p := range pairs {
		for _, k := range open.Keys(kind) {
			if reason := k.NoEffect; reason != "" && k.Name == p.Key {
				l.note(prefix+p.Key, noEffectNote+reason)
				l.ignored(prefix+p.Key, p.Pos, reason, false)
			}
		}
	}
}

// secretStorageKey reports whether a setting ends in a key whose value is secret.
func secretStorageKey(setting string) bool {
	return slices.ContainsFunc(open.Kinds, func(kind string) bool {
		return slices.ContainsFunc(open.Keys(kind), func(k storage.Key) bool {
			return k.Sensitive && slices.ContainsFunc(append([]string{k.Name}, k.Aliases...), func(name string) bool {
				return setting == name || strings.HasSuffix(setting, "."+name)
			})
		})
	})
}

// validURL reports whether s is an http or https address with a host.
func validURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}
