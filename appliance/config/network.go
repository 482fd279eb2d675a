package config

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

func (l *loader) network(v *option.Values, props map[string]option.Pair) {
	n := &l.cfg.Network
	port, join := v.Object("port"), v.Object("join")
	n.Port = int(port.Int("port"))
	n.AutoIncrement = port.Bool("auto-increment")
	n.PortCount = int(port.Int("port-count"))
	n.PortTries = 3
	if p, ok := props["hazelcast.tcp.join.port.try.count"]; ok {
		if _, err := fmt.Sscanf(p.Value+"\n", "%d\n", &n.PortTries); err != nil || n.PortTries < 1 || n.PortTries > 1000 {
			l.fail(p.Pos, codeValue, "expected a number between 1 and 1000", "hazelcast.tcp.join.port.try.count is %q", p.Value)
		}
	}
	n.PublicAddress = v.String("public-address")
	if p := props["hazelcast.local.publicAddress"]; n.PublicAddress == "" {
		n.PublicAddress = p.Value
	}
	if n.PublicAddress != "" {
		if _, err := ParseMember(n.PublicAddress); err != nil {
			l.problems.Add(v.Problem("public-address", "expected host or host:port", "%v", err))
		}
	}
	if i := v.Object("interfaces"); i.Bool("enabled") {
		n.Interfaces = i.List("interfaces")
	}
	if s := v.Object("ssl"); s.Bool("enabled") {
		l.fail(s.ValuePos("enabled"), codeConflict, "set seatunnel.seikan.tls instead", "network.ssl is not supported: Java key stores cannot be read, so the cluster would not be encrypted")
	}
	l.members(join)
}

const membersKey = "hazelcast.network.join.tcp-ip.member-list"

func (l *loader) members(join *option.Values) {
	n := &l.cfg.Network
	tcp, kube := join.Object("tcp-ip"), join.Object("kubernetes")
	for _, key := range []string{"multicast", "aws", "gcp", "azure", "eureka"} {
		if d := join.Object(key); d.Bool("enabled") {
			l.problems.Add(conf.Diagnostic{Code: codeMember, Pos: d.ValuePos("enabled"), Label: "expected false", Message: fmt.Sprintf("discovery by %s is not supported", key),
				Help: "list the members in join.tcp-ip.member-list, or one name that resolves to all of them"})
		}
	}
	if tcp.Bool("enabled") {
		if members, ok := l.dockerMembers(membersKey); ok {
			n.Members = members
		} else {
			for _, k := range []string{"member-list", "members"} {
				n.Members = append(n.Members, parseMembers(tcp.List(k), itemPos(tcp, k), &l.problems)...)
			}
			if r := tcp.String("required-member"); r != "" {
				n.Members = append(n.Members, parseMembers([]string{r}, itemPos(tcp, "required-member"), &l.problems)...)
			}
		}
		if len(n.Members) == 0 {
			l.warn(tcp.ValuePos("enabled"), codeMember, "add members", "join.tcp-ip is enabled, but its member list is empty: this node forms a cluster alone")
		}
	}
	if kube.Bool("enabled") {
		m, err := ParseMember(kube.String("service-dns"))
		if err != nil {
			l.problems.Add(kube.Problem("service-dns", "expected the name of a headless service", "%v", err))
			return
		}
		m.Port = int(kube.Int("service-port"))
		m.Pos = kube.ValuePos("service-dns")
		n.Members = append(n.Members, m)
	}
	if len(n.Members) == 0 {
		n.Members = []Member{{Host: "localhost"}}
		if _, given := l.index[membersKey]; !given {
			l.set(Setting{Key: membersKey, Value: "localhost", From: "default"})
		}
	}
}

// dockerMembers returns the members in the environment, which replace those of a file, or false. key is the
// setting that they replace.
func (l *loader) dockerMembers(key string) ([]Member, bool) {
	list := l.o.Env(dockerMembers)
	if list == "" {
		return nil, false
	}
	var problems conf.Diagnostics
	members := parseMembers([]string{list}, func(int) conf.Pos { return conf.Pos{} }, &problems)
	for _, p := range problems {
		p.Message = "environment " + dockerMembers + ": " + p.Message
		l.problems.Add(p)
	}
	l.set(Setting{Key: key, Value: list, From: "environment " + dockerMembers})
	return members, true
}

// itemPos returns the positions of the items of a list.
func itemPos(v *option.Values, key string) func(int) conf.Pos {
	f := v.Raw().Get(key)
	return func(i int) conf.Pos {
		switch {
		case f == nil:
			return v.Pos()
		case f.Value.Kind == conf.List && i < len(f.Value.Items):
			return f.Value.Items[i].Pos
		}
		return f.Value.Pos
	}
}

var restGroups = []string{"HEALTH_CHECK", "CLUSTER_READ", "CLUSTER_WRITE", "DATA", "HOT_RESTART", "PERSISTENCE", "WAN", "CP"}

func (l *loader) restV1(v *option.Values, props map[string]option.Pair) {
	r := RESTV1{Enabled: v.Bool("enabled"), Groups: map[string]bool{"HEALTH_CHECK": true, "CLUSTER_READ": true, "CLUSTER_WRITE": false, "DATA": false}}
	if p := props["hazelcast.rest.enabled"]; strings.EqualFold(p.Value, "true") && !v.Given("enabled") {
		r.Enabled = true
	}
	if tree := v.Tree("endpoint-groups"); tree != nil {
		for _, f := range tree.Fields {
			name := strings.ToUpper(f.Key)
			if !slices.Contains(restGroups, name) {
				label := "ignored"
				if near := option.Nearest(name, restGroups); near != "" {
					label = fmt.Sprintf("did you mean %q?", near)
				}
				l.warn(f.KeyPos, "CFG-012", label, "unknown endpoint group %q", f.Key)
				continue
			}
			if on := f.Value.Get("enabled"); on != nil {
				r.Groups[name] = l.boolean(on.Value, "endpoint group "+name)
			}
		}
	}
	l.cfg.RESTV1 = r
}

func (l *loader) boolean(v *conf.Node, what string) bool {
	if !v.Scalar() || (!strings.EqualFold(v.Text, "true") && !strings.EqualFold(v.Text, "false")) {
		l.fail(v.Pos, codeValue, "expected true or false", "%s: enabled must be true or false", what)
	}
	return strings.EqualFold(v.Text, "true")
}
