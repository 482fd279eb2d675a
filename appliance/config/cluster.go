package config

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

const dockerMembers = "ST_DOCKER_MEMBER_LIST"

func (l *loader) hazelcast() {
	k := fileKind{name: "hazelcast.yaml", root: "hazelcast", property: "hazelcast.config", env: "HAZELCAST_CONFIG", flag: l.o.HazelcastFile, shipped: shippedHazelcast}
	switch l.cfg.Role {
	case Master:
		k.name, k.shipped = "hazelcast-master.yaml", shippedMaster
	case Worker:
		k.name, k.shipped = "hazelcast-worker.yaml", shippedWorker
	}
	tree, file := l.document(k)
	if other := path.Join(path.Dir(file), "hazelcast.yaml"); l.missing(k.name) && file != other && l.exists(other) {
		l.warn(conf.Pos{}, codeFile, "create it, or start the node without -r", "File %s does not exist, and a %[3]s does not read %[2]s", file, other, l.cfg.Role)
	}
	root := l.parse(hazelcastSpec, tree).Object("hazelcast")
	l.cfg.ClusterName = root.String("cluster-name")
	if l.o.ClusterName != "" && l.o.ClusterName != l.cfg.ClusterName {
		l.warn(root.KeyPos("cluster-name"), codeConflict, "the node uses this name", "-cn %s does not change the cluster name of a node, which is %s; it only appears in the process list", l.o.ClusterName, l.cfg.ClusterName)
	}
	props := l.hazelcastProperties(root)
	l.network(root.Object("network"), props)
	l.restV1(root.Object("network").Object("rest-api"), props)
	l.tags(root.Tree("member-attributes"))
	l.mapStore(root.Tree("map"))
}

func (l *loader) missing(name string) bool {
	return slices.ContainsFunc(l.cfg.Files, func(f File) bool { return f.Name == name && !f.Found })
}

// hazelcastProperties are the properties of Hazelcast that have an effect, and which.
var hazelcastProperties = map[string]string{
	"hazelcast.tcp.join.port.try.count": "number of ports tried for members without a port",
	"hazelcast.local.publicAddress":     "same as network.public-address",
	"hazelcast.rest.enabled":            "same as network.rest-api.enabled",
}

func (l *loader) hazelcastProperties(root *option.Values) map[string]option.Pair {
	out := map[string]option.Pair{}
	for _, p := range root.Map("properties") {
		key := "hazelcast.properties." + p.Key
		if note := hazelcastProperties[p.Key]; note != "" {
			out[p.Key] = p
			l.note(key, note)
			continue
		}
		reason := notHazelcast
		switch {
		case strings.Contains(p.Key, "heartbeat"):
			reason = "seatunnel.seikan.lease-ms sets when a node counts as dead."
		case strings.HasPrefix(p.Key, "hazelcast.logging."):
			reason = "seatunnel.seikan.logs configures logging."
		case p.Key == "hazelcast.jmx":
			reason = "JMX is not available; use telemetry.metric.enabled."
		}
		l.note(key, noEffectNote+reason)
		l.ignored(key, p.Pos, reason, false)
	}
	return out
}

const noEffectNote = "no effect: "

func (l *loader) tags(tree *conf.Node) {
	l.cfg.Tags = map[string]string{}
	if tree == nil {
		return
	}
	for _, f := range tree.Fields {
		v := f.Value
		if v.Kind == conf.Object {
			e := v.Get("value")
			if e == nil {
				l.fail(f.KeyPos, codeValue, "expected {type: string, value: v}", "member attribute %q has no value", f.Key)
				continue
			}
			v = e.Value
		}
		if !v.Scalar() {
			l.fail(v.Pos, codeValue, "expected text", "member attribute %q is %s", f.Key, v.Kind)
			continue
		}
		l.cfg.Tags[f.Key] = v.Text
	}
}

// NotShared is the Cause of a warning about a local directory in a cluster of several hosts.
type NotShared struct{ Directory string }

// Error returns the condition of the warning.
func (e NotShared) Error() string { return e.Directory + ": unless that is a shared mount" }

// warnUnlessShared warns that the storage of some contents may be on only one of the hosts.
func (l *loader) warnUnlessShared(s Storage, hosts, contents, consequence, label string) {
	cause := NotShared{s.String()}
	message := fmt.Sprintf("the cluster has several hosts (%s), but its %s are in %v, %s", hosts, contents, cause, consequence)
	pos := l.cfg.Network.Members[0].Pos
	l.problems.Add(conf.Diagnostic{Code: codeUnsafe, Pos: pos, Label: label, Message: message, Cause: cause, Warning: true})
}

// WarnsIfNotShared reports whether a warning applies only if the nodes do not share the directory of a storage, which
// the configuration does not tell.
func WarnsIfNotShared(p conf.Diagnostic, s Storage) bool {
	return p.Warning && errors.Is(p.Cause, NotShared{s.String()})
}

// crossChecks compares settings of different files.
func (l *loader) crossChecks() {
	c := l.cfg
	if c.Role == Client {
		return
	}
	if c.HTTP.Enabled && c.HTTP.Port == c.Network.Port {
		l.fail(conf.Pos{}, codeConflict, "choose another seatunnel.engine.http.port", "the HTTP port and the node port are both %d", c.HTTP.Port)
	}
	l.sqlPorts()
	hosts := map[string]bool{}
	for _, m := range c.Network.Members {
		hosts[strings.ToLower(m.Host)] = true
	}
	if len(hosts) < 2 {
		return
	}
	names := strings.Join(slices.Sorted(maps.Keys(hosts)), ", ")
	if len(names) > 100 {
		names = names[:100] + "…"
	}
	if l.onOneHost(c.Checkpoint.Storage) {
		l.warnUnlessShared(c.Checkpoint.Storage, names, "checkpoints", "jobs cannot resume on another node",
			"all nodes must be able to read the checkpoints")
	}
	if c.MapStore.Enabled && l.onOneHost(c.MapStore.Storage) {
		l.warnUnlessShared(c.MapStore.Storage, names, "backups", "they are lost with the host", "")
	}
}
