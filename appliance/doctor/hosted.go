package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"seikan/appliance/config"
)

// HostedJar is the jar of a plugin that has no native connector.
type HostedJar struct {
	Plugin, Path, SHA256 string
	Unreadable           error
	Incomplete           error // says what else the installation needs
}

const allowKey = "seatunnel.seikan.hosted-connectors.allow"

func hostedConnectors(f Facts) []Finding {
	l := list{check: "hosted connectors"}
	c, d := f.Config, f.Drivers
	where := filepath.Join(cmp.Or(c.Home, "$SEATUNNEL_HOME"), "connectors")
	others := maps.Clone(f.Hosted)
	for _, name := range slices.Sorted(maps.Keys(c.Hosted.Allow)) {
		jar, installed := f.Hosted[strings.ToLower(name)]
		delete(others, strings.ToLower(name))
		switch {
		case c.Role == config.Master:
			l.good(name, "allowed; only workers need its jar")
		case !installed:
			l.add(Warning, name, "allowed, but this node cannot host it", "a jar, and no native connector of that name",
				"copy its jar and plugin-mapping.properties to "+where+", and seatunnel-starter.jar to "+filepath.Join(where, "../starter"))
		case jar.Incomplete != nil:
			l.add(Warning, name, "allowed, but this node cannot host it", "one jar, and the starter", jar.Incomplete.Error())
		case jar.Unreadable != nil:
			l.add(Warning, name, jar.Unreadable.Error(), "a readable jar", "copy "+jar.Path+" again")
		case d.JavaError != nil:
			l.add(Warning, name, d.JavaError.Error(), "Java 8 or later", "install Java, or remove "+name+" from "+allowKey)
		case d.NoJIT:
			l.add(Warning, name, "MemoryDenyWriteExecute keeps Java from starting", "no", "remove it with systemctl edit "+f.Unit)
		default:
			l.good(name, fmt.Sprintf("%s, SHA-256 %.12s…; groups %v; %s", filepath.Base(jar.Path), jar.SHA256, c.Hosted.Allow[name], d.Java))
		}
	}
	var names []string
	for _, key := range slices.Sorted(maps.Keys(others)) {
		names = append(names, others[key].Plugin)
	}
	if len(names) > 0 {
		l.good(where, "only for local mode, unless listed in "+allowKey+": "+strings.Join(names, ", "))
	}
	return l.all
}
