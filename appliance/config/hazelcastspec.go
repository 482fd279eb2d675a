package config

import (
	"slices"

	"seikan/engine/jobfile/option"
)

const notHazelcast = "Seikan does not use Hazelcast."

var hazelcastSpec = &option.Spec{
	Name: "hazelcast.yaml", Kind: "hazelcast.yaml",
	Summary: "The cluster: its name, members, node port, tags and backups. Nodes started with `-r master` or `-r worker` read hazelcast-master.yaml or hazelcast-worker.yaml instead, which have the same keys.",
	Options: []option.Option{section("hazelcast", "The root.", slices.Concat([]option.Option{
		text("cluster-name", "seatunnel", "Nodes and clients with another name are rejected."),
		networkSection,
		mapping("member-attributes", "Tags of this node, `name: {type: string, value: v}`, matched by the job's `env.tag_filter`."),
		mapping("map", "`map-store` of the pattern `engine*` sets where the state database is backed up."),
		mapping("properties", "These properties of Hazelcast have an effect: `hazelcast.tcp.join.port.try.count`, `hazelcast.local.publicAddress`, `hazelcast.rest.enabled`."),
	}, allNoEffect(notHazelcast, "instance-name", "license-key", "management-center", "partition-group", "executor-service", "durable-executor-service", "scheduled-executor-service",
		"cardinality-estimator", "queue", "multimap", "list", "set", "topic", "reliable-topic", "ringbuffer", "replicatedmap", "cache", "flake-id-generator", "pn-counter",
		"split-brain-protection", "serialization", "native-memory", "wan-replication", "hot-restart-persistence", "hot-restart", "persistence", "user-code-deployment", "lite-member",
		"advanced-network", "security", "audit-log", "auditlog", "metrics", "instance-tracking", "sql", "crdt-replication", "cp-subsystem", "event-journal", "merkle-tree",
		"listeners", "jet", "integrity-checker", "tpc", "config-replacers", "data-connection", "dynamic-configuration", "device", "local-device"))...)},
}

var networkSection = section("network", "How nodes find and connect to each other.", slices.Concat([]option.Option{
	section("rest-api", "REST V1 on the node port.",
		toggle("enabled", false, "Enable the API."),
		mapping("endpoint-groups", "`GROUP: {enabled: true}` for HEALTH_CHECK, CLUSTER_READ, CLUSTER_WRITE, DATA. The first two are on by default.")),
	section("join", "How nodes find the members.", slices.Concat([]option.Option{
		section("tcp-ip", "A list of members.", slices.Concat([]option.Option{
			toggle("enabled", false, "Use the list."),
			list("member-list", "`host`, `host:port`, `[ip6]:port` or `10.0.0.1-5`. The default port is this node's own; the ports after it are tried, too. A name may have several addresses."),
			list("members", "The same as `member-list`."),
			text("required-member", "", "Another member, added to the list."),
		}, allNoEffect(notHazelcast, "connection-timeout-seconds"))...),
		section("kubernetes", "The addresses of a headless service.", slices.Concat([]option.Option{
			off("Use `service-dns` as the member list."),
			text("service-dns", "", "The name."),
			option.Option{Key: "service-port", Type: option.Int, Max: 65535, Doc: "The port. Default: this node's own."},
		}, allNoEffect("only `service-dns` is used.", "service-name", "namespace", "service-label-name", "service-label-value", "resolve-not-ready-addresses",
			"kubernetes-master", "api-token", "ca-certificate", "use-node-name-as-external-address", "service-dns-timeout", "kubernetes-api-retries", "pod-label-name", "pod-label-value", "use-public-ip"))...),
		discovery("multicast", "multicast-group", "multicast-port", "multicast-timeout-seconds", "multicast-time-to-live", "trusted-interfaces", "loopbackModeEnabled"),
		discovery("aws"), discovery("gcp"), discovery("azure"), discovery("eureka"),
	}, allNoEffect("use the member list.", "auto-detection", "discovery-strategies"))...),
	section("port", "The node port: the cluster's own traffic and REST V1.",
		whole("port", 5801, 1, 65535, "The port."),
		toggle("auto-increment", true, "Try the next ports if it is in use."),
		whole("port-count", 100, 1, 65535, "Number of ports to try with `auto-increment`.")),
	text("public-address", "", "Host or host:port at which other nodes reach this node."),
	section("interfaces", "Addresses to listen on.",
		off("Use the list."),
		list("interfaces", "Addresses, or patterns such as `10.3.10.*` and `10.3.10.4-18`. The node uses the first address of this host that matches.")),
	section("ssl", "TLS between members.", slices.Concat([]option.Option{off("Not supported: set `seatunnel.seikan.tls` instead.")},
		allNoEffect("`seatunnel.seikan.tls` configures TLS.", "factory-class-name", "properties"))...),
}, allNoEffect(notHazelcast, "reuse-address", "outbound-ports", "memcache-protocol", "failure-detector", "member-address-provider", "socket-interceptor", "symmetric-encryption"))...)

// discovery is an unsupported way to find members. Its other keys are ignored.
func discovery(key string, more ...string) option.Option {
	return section(key, "Not supported: list the members, or a name that resolves to all of them, in `tcp-ip`.",
		append([]option.Option{off("Must be false.")}, allNoEffect("use the member list.", more...)...)...)
}

var clientSpec = &option.Spec{
	Name: "hazelcast-client.yaml", Kind: "hazelcast-client.yaml",
	Summary: "How clients connect to the cluster.",
	Options: []option.Option{section("hazelcast-client", "The root.", slices.Concat([]option.Option{
		text("cluster-name", "seatunnel", "Name of the cluster. `-cn` overrides it."),
		section("network", "Addresses of the cluster.", slices.Concat([]option.Option{
			list("cluster-members", "`host` or `host:port`. The default port is 5801."),
		}, allNoEffect(notHazelcast, "smart-routing", "redo-operation", "connection-timeout", "socket-options", "socket-interceptor", "ssl", "aws", "gcp", "azure", "kubernetes", "eureka",
			"auto-detection", "discovery-strategies", "outbound-ports", "icmp-ping", "hazelcast-cloud"))...),
		section("connection-strategy", "How long clients try to connect.", slices.Concat([]option.Option{
			section("connection-retry", "Retries.", slices.Concat([]option.Option{
				whole("cluster-connect-timeout-millis", 3000, 0, 0, "Milliseconds for connecting to any member. -1 means no limit."),
			}, allNoEffect("clients retry after 20 ms, then at growing intervals of up to 1 s.", "initial-backoff-millis", "max-backoff-millis", "multiplier", "jitter"))...),
		}, allNoEffect(notHazelcast, "async-start", "reconnect-mode"))...),
		section("seikan", "Settings that Hazelcast does not have.",
			section("tls", "TLS for commands, readable by the users who run them. Default: `seatunnel.seikan.tls`, which only root and the node's user can read with the packages.",
				text("ca", "", "PEM file with the CA certificates that verify the nodes. Relative paths start at the directory of this file."),
				text("cert", "", "PEM file with a certificate for commands. Nodes with `client-auth: require` ask for one."),
				text("key", "", "PEM file with the private key of `cert`."))),
		noEffect(mapping("properties", ""), notHazelcast),
	}, allNoEffect(notHazelcast, "instance-name", "client-labels", "backup-ack-to-client-enabled", "user-code-deployment", "security", "serialization", "native-memory", "proxy-factories",
		"load-balancer", "near-cache", "query-caches", "flake-id-generator", "listeners", "metrics", "instance-tracking", "reliable-topic", "executor-pool-size", "config-replacers"))...)},
}
