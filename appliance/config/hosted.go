package config

import (
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// Hosted configures the connectors that run from SeaTunnel's jars.
type Hosted struct {
	HeapBytes int64               // of each JVM
	Allow     map[string][]string // the groups that may use a plugin, by its name
}

const minHostedHeap = 16 << 20

var hostedSection = section("hosted-connectors", "Connectors that run from SeaTunnel's jars in a child JVM. Set the same values on every node.",
	text("heap", "512m", "Maximum heap of each JVM, also in local mode."),
	option.Option{Key: "allow", Type: option.Any, Doc: "The plugins that jobs may use, each with its groups: `{Paimon: [lake-team]}`. " +
		"`[\"*\"]` means everyone who may submit jobs. A plugin has the rights of the node. Default: none. Local mode allows all."})

func (l *loader) hosted(v *option.Values) {
	const example = `such as Paimon: [lake-team], or Paimon: ["*"] for everyone`
	h := &l.cfg.Hosted
	h.Allow = map[string][]string{}
	if h.HeapBytes = l.size(v, "heap"); h.HeapBytes > 0 && h.HeapBytes < minHostedHeap {
		l.fail(v.ValuePos("heap"), codeValue, "such as 512m", "seikan.hosted-connectors.heap must be at least %s", formatSize(minHostedHeap))
	}
	if !v.Given("allow") {
		return
	}
	allow := v.Tree("allow")
	if allow.Kind != conf.Object {
		l.fail(allow.Pos, codeValue, example, "seikan.hosted-connectors.allow expects plugins with their groups")
	}
	seen := map[string]bool{}
	for _, f := range allow.Fields {
		var groups []string
		for _, item := range f.Value.Items {
			groups = append(groups, item.Text)
		}
		switch {
		case strings.Contains(f.Key, "*"):
			l.fail(f.KeyPos, codeValue, example, "seikan.hosted-connectors.allow must name each plugin")
		case len(groups) == 0 || slices.Contains(groups, ""):
			l.fail(f.KeyPos, codeValue, example, "seikan.hosted-connectors.allow expects a list of groups for %s", f.Key)
		case seen[strings.ToLower(f.Key)]:
			l.fail(f.KeyPos, codeConflict, "keep one entry", "seikan.hosted-connectors.allow names %s twice", f.Key)
		}
		seen[strings.ToLower(f.Key)] = true
		h.Allow[f.Key] = groups
	}
}

const addOpens = "--add-opens"

// joinAddOpens turns "--add-opens VALUE" into one word.
func joinAddOpens(words []word) (out []word) {
	for _, w := range words {
		if last := len(out) - 1; last >= 0 && out[last].text == addOpens && !strings.HasPrefix(w.text, "-") {
			out[last].text += "=" + w.text
			continue
		}
		out = append(out, w)
	}
	return out
}

// hostedOptions returns JVM.Hosted for the options of the role. In local mode the client runs the job, so it adds those of a node.
func (l *loader) hostedOptions(words []word) (out []string) {
	if l.cfg.Role == Client && l.cfg.Home != "" {
		path := filepath.Join(l.cfg.Home, "config", "jvm_options")
		data, _ := l.o.ReadFile(path) // a client need not have the file
		words = append(joinAddOpens(jvmFile(path, data)), words...)
	}
	for _, w := range words {
		// The host configures Log4j itself, because it must see the errors that a connector logs.
		isProperty := strings.HasPrefix(w.text, "-D") && !strings.HasPrefix(w.text, "-Dlog4j")
		if isProperty || strings.HasPrefix(w.text, addOpens+"=") {
			out = append(out, w.text)
		}
	}
	return out
}
