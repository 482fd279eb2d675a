package config

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
)

// Setting is one effective setting and where its value came from.
type Setting struct {
	Key   string // seatunnel.engine.backup-count
	Value string // as in a file; secrets are masked
	From  string // file:line, default, shipped default, environment NAME, flag …
	Note  string // a difference from SeaTunnel, or why the setting has no effect
}

// Explain returns all settings that have an effect or were given, in the order of the files.
func (c *Config) Explain() []Setting {
	if c.settings == nil {
		return nil
	}
	return c.settings()
}

// explained masks and orders the settings. Most commands never ask for them.
func (l *loader) explained() []Setting {
	out := slices.Clone(l.settings)
	for i, s := range out {
		out[i].Value = show(s.Key, s.Value)
	}
	slices.SortStableFunc(out, func(a, b Setting) int { return cmp.Compare(rank(a.Key), rank(b.Key)) })
	return out
}

var ranks = []string{"SEATUNNEL_HOME", "file ", "seatunnel.", "hazelcast.", "hazelcast-client.", "jvm."}

func rank(key string) int {
	return slices.IndexFunc(ranks, func(p string) bool { return strings.HasPrefix(key, p) })
}

// set adds a setting, or replaces the one with the same key.
func (l *loader) set(s Setting) {
	if i, ok := l.index[s.Key]; ok {
		if s.Note == "" {
			s.Note = l.settings[i].Note
		}
		l.settings[i] = s
		return
	}
	l.index[s.Key] = len(l.settings)
	l.settings = append(l.settings, s)
}

// place moves a setting to the end of its section, if it was set later.
func (l *loader) place(key string) {
	i, ok := l.index[key]
	if !ok {
		return
	}
	s := l.settings[i]
	rest := slices.Delete(l.settings, i, i+1)
	at := len(rest)
	for parent := key; at == len(rest) && strings.Contains(parent, "."); {
		parent = parent[:strings.LastIndex(parent, ".")]
		for j := range rest {
			if strings.HasPrefix(rest[j].Key, parent+".") {
				at = j + 1
			}
		}
	}
	l.settings = slices.Insert(rest, at, s)
	for j := range l.settings {
		l.index[l.settings[j].Key] = j
	}
}

// note adds a note to a setting.
func (l *loader) note(key, note string) {
	if i, ok := l.index[key]; ok {
		if old := l.settings[i].Note; old != "" {
			note = old + "; " + note
		}
		l.settings[i].Note = note
	}
}

// from returns the source of a value at pos.
func from(pos conf.Pos, given bool) string {
	switch {
	case !given:
		return "default"
	case pos.File == "":
		return "shipped default"
	}
	return fmt.Sprintf("%s:%d", pos.File, pos.Line)
}

// list adds settings for all options. Those without effect are added only if they are given.
func (l *loader) list(prefix string, options []option.Option, v *option.Values) {
	for i := range options {
		o := &options[i]
		key, given := prefix+o.Key, v.Given(o.Key)
		if reason := o.NoEffect; reason != "" {
			if given {
				value := v.Raw().Lookup(o.Key).Value
				l.ignored(key, v.KeyPos(o.Key), reason, o.Later && value.Text != "false") // what is switched off is not missed
				l.below(key, value, o.Sensitive, noEffectNote+reason)
			}
			continue
		}
		switch o.Type {
		case option.Object:
			l.list(key+".", o.Fields, v.Object(o.Key))
		case option.Map, option.Any:
			if given {
				l.below(key, v.Tree(o.Key), o.Sensitive, "")
			}
		default:
			if given || (o.Default != nil && o.Default != "") {
				l.set(Setting{Key: key, Value: valueText(o, v), From: from(v.ValuePos(o.Key), given)})
			}
		}
	}
}

func valueText(o *option.Option, v *option.Values) string {
	if o.Sensitive {
		return job.Masked
	}
	switch o.Type {
	case option.Bool:
		return fmt.Sprint(v.Bool(o.Key))
	case option.Int:
		return fmt.Sprint(v.Int(o.Key))
	case option.List:
		return strings.Join(v.List(o.Key), ", ")
	}
	return v.String(o.Key)
}

// below adds a setting for every value in v, which is below key.
func (l *loader) below(key string, v *conf.Node, secret bool, note string) {
	switch v.Kind {
	case conf.Object:
		for _, f := range v.Fields {
			l.below(key+"."+f.Key, f.Value, secret, note)
		}
	case conf.List:
		var parts []string
		for _, item := range v.Items {
			if !item.Scalar() {
				parts = append(parts, "…")
				continue
			}
			parts = append(parts, item.Text)
		}
		l.set(Setting{Key: key, Value: strings.Join(parts, ", "), From: from(v.Pos, true), Note: note})
	default:
		text := v.Text
		if secret {
			text = job.Masked
		}
		l.set(Setting{Key: key, Value: text, From: from(v.Pos, true), Note: note})
	}
}

// ignored records a setting without effect, or warns about it.
func (l *loader) ignored(key string, pos conf.Pos, reason string, warn bool) {
	if warn {
		l.warn(pos, codeNoEffect, "ignored", "%s: %s", key, reason)
		return
	}
	if at := from(pos, true); at != "shipped default" {
		l.cfg.Ignored = append(l.cfg.Ignored, Ignored{Key: key, From: at, Reason: reason})
	}
}

var secretWords = []string{"password", "passwd", "secret", "token", "accesskey", "access.key", "access-key", "apikey", "api.key", "api-key", "authorization", "license-key"}

// plainKeys are the ends of keys that have one of the secretWords and hold no secret.
var plainKeys = []string{".max-token-days", ".secrets.directory", ".secrets.timeout-seconds"}

// show returns a value, or a mask if it is a secret.
func show(key, value string) string {
	lower := strings.ToLower(key)
	for _, plain := range plainKeys {
		lower = strings.TrimSuffix(lower, plain)
	}
	if value != "" && (secretStorageKey(key) || slices.ContainsFunc(secretWords, func(w string) bool { return strings.Contains(lower, w) })) {
		return job.Masked
	}
	value = secret.Mask(value)
	if strings.Contains(value, "://") && strings.Contains(value, "@") {
		u, err := url.Parse(value)
		if err != nil {
			return job.Masked
		}
		if u.User != nil {
			u.User = url.User(job.Masked)
			return strings.Replace(u.String(), url.PathEscape(job.Masked), job.Masked, 1)
		}
	}
	return value
}
