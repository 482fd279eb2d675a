package copycmd

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
)

// findPassword gives a place the password that the user keeps for the database's own client.
func findPassword(t *terminal.Terminal, p *jobgen.Endpoint) {
	if err := p.FindPassword(); err != nil {
		fmt.Fprintln(t.Err, "warning:", err)
	}
}

// parseEndpoint reads a path, a URL, or @NAME with an optional table or path. A file whose name begins with @ takes precedence.
func parseEndpoint(t *terminal.Terminal, text string) (jobgen.Endpoint, error) {
	first, rest, _ := strings.Cut(text, "/")
	name, named := strings.CutPrefix(first, "@")
	if _, err := os.Stat(first); err == nil || !named {
		return jobgen.ParseEndpoint(text)
	}
	spec, values, err := connect.FindConnection(context.Background(), t, name)
	if err != nil {
		return jobgen.Endpoint{}, fmt.Errorf("%w; for a file, write ./%s", err, text)
	}
	return jobgen.NamedEndpoint(name, spec, values, rest)
}

// corrections are the flags with which users correct what a command infers about their data.
type corrections struct {
	settings, types []string
	query           string
	allText         bool
	follows         bool // the source is that of change data capture
}

func (c *corrections) addFlags(f *pflag.FlagSet, settings, query string) {
	f.StringArrayVar(&c.settings, "set", nil, "`KEY=VALUE` option of "+settings+" (repeatable)")
	f.StringArrayVar(&c.types, "type", nil, "set a type as `[TABLE.]COLUMN=TYPE`, such as zip=string (repeatable)")
	f.BoolVar(&c.allText, "all-text", false, "read a file's values as text, exactly as written; --type overrides it")
	f.StringVar(&c.query, "query", "", "`SELECT` statement "+query)
}

// parse returns the copy between two places, with the corrections. target is "" for a command that only reads. From here on, messages
// name flags instead of the options of job files.
func (c *corrections) parse(t *terminal.Terminal, source, target string) (out jobgen.Copy, err error) {
	t.Front = advice.Copy
	if out.From, err = parseEndpoint(t, source); err != nil {
		return out, err
	}
	findPassword(t, &out.From)
	out.From.Followed = c.follows
	out.From.AllText = c.allText
	if c.allText && (out.From.IsDatabase() || out.From.HasChangeTopics()) {
		return out, jobgen.ErrOwnTypes
	}
	var to *jobgen.Endpoint
	if target != "" {
		if out.To, err = parseEndpoint(t, target); err != nil {
			return out, err
		}
		out.To.Followed = c.follows
		to = &out.To
		findPassword(t, to)
	}
	if out.Env, err = jobgen.ParseSettings(c.settings, &out.From, to); err != nil {
		return out, err
	}
	out.Query = c.query
	if out.Query != "" && out.From.URL != "" {
		out.From.Settings = append(out.From.Settings, conf.Entry("query", c.query))
		out.Query = ""
	}
	out.Types, err = jobgen.ParseTypes(c.types)
	return out, err
}

// Fetch is Endpoint.Fetch. From here on, messages name where the data came from instead of its temporary file.
func Fetch(ctx context.Context, t *terminal.Terminal, p *jobgen.Endpoint) (remove func(), err error) {
	if remove, err = p.Fetch(ctx, t.In); err == nil && p.IsTemporary() {
		t.Paths = strings.NewReplacer(p.Path, p.Origin())
	}
	return remove, err
}
