package config

import (
	"slices"

	"seikan/engine/jobfile/option"
)

var seatunnelSpec = &option.Spec{
	Name: "seatunnel.yaml", Kind: "seatunnel.yaml",
	Summary: "The engine's settings. `seatunnel.engine` has SeaTunnel's own keys, `seatunnel.seikan` those that SeaTunnel does not have.",
	Options: []option.Option{section("seatunnel", "The root.", engineSection, seikanSection)},
}

var engineSection = section("engine", "SeaTunnel's own keys.", slices.Concat([]option.Option{
	whole("backup-count", 1, 0, 6, "Number of nodes that may fail at once without loss. The state is replicated to the largest odd number of nodes up to twice this number plus one, and at most seven."),
	noEffect(choice("queue-type", "blockingqueue", "", "blockingqueue", "disruptor"), "there is one kind of queue, limited by size."),
	whole("print-execution-info-interval", 60, 1, 0, "Interval in seconds at which the master logs its jobs."),
	whole("print-job-metrics-info-interval", 60, 1, 0, "Interval in seconds at which clients print the progress of a job."),
	noEffect(whole("job-metrics-backup-interval", 10, 1, 0, ""), "workers report their counters continuously, and the last checkpoint has the final ones."),
	noEffect(whole("job-metrics-partition-count", 1, 1, 0, ""), "each node keeps the counters of its own tasks."),
	noEffect(choice("task_execution_thread_share_mode", "OFF", "", "ALL", "OFF", "PART"), "tasks always share threads."),
	whole("history-job-expire-minutes", 1440, 1, 0, "Minutes after which ended jobs, with their runs and events, move from the state to the archive, see `seikan.history`."),
	toggle("classloader-cache-mode", true, "Keep database connections open for 5 minutes after their last use, "+
		"so that the next job with the same connection options starts faster. "+
		"If off, each task opens and closes its own. The JVM of a hosted connector always ends with its job, so no classes leak."),
	choice("job-schedule-strategy", "REJECT", "What happens to a job if there are not enough slots: it fails or waits. WAIT also works with dynamic slots, where SeaTunnel falls back to REJECT.", "REJECT", "WAIT"),
	section("slot-service", "Slots of a worker.", slices.Concat([]option.Option{
		toggle("dynamic-slot", true, "Create slots on demand, limited by memory instead of number."),
		whole("slot-num", 2, 1, 1_000_000, "Number of slots of a worker if `dynamic-slot` is false."),
	}, anyLater("each worker gets a share of the subtasks that follows its processors, or its static slots.", "slot-allocate-strategy"))...),
	section("checkpoint", "Defaults for jobs, and the checkpoint storage.", slices.Concat([]option.Option{
		whole("interval", 300000, 10, 0, "Milliseconds between checkpoints of STREAMING jobs that don't set `checkpoint.interval`."),
		whole("timeout", 30000, 10, 0, "Milliseconds within which all tasks must complete a checkpoint."),
		noEffect(whole("schema-change-timeout", 30000, 10, 0, ""), "schema changes are sent between the rows and don't wait for a checkpoint."),
		section("storage", "The checkpoint storage.",
			choice("type", "localfile", "`localfile` has only the key `namespace`. `hdfs` stands for all storages, chosen with `storage.type` in `plugin-config`.", "localfile", "hdfs"),
			whole("max-retained", 20, 1, 100000, "Number of completed checkpoints to keep for each pipeline."),
			mapping("plugin-config", "`namespace`, `storage.type` (local, hdfs, s3, oss, swift, azure, gcs) and the keys of that storage.")),
	}, anyLater("a checkpoint always waits for the previous one.", "min-pause"))...),
	section("http", "The port of the web console and REST V2.", slices.Concat([]option.Option{
		toggle("enable-http", false, "Open the port. Every node serves both."),
		whole("port", 8080, 1, 65535, "The port."),
		text("context-path", "", "Prefix of all paths, such as `/seatunnel`."),
		toggle("enable-dynamic-port", false, "Try the next ports if `port` is in use. With `-r master` and `-r worker`, the default is `true`, because both may run on one host."),
		whole("port-range", 100, 1, 65535, "Number of ports to try with `enable-dynamic-port`."),
		toggle("enable-basic-auth", false, "REST V1 and V2 require an API token or `basic-auth-password`, also from this host and from members."),
		text("basic-auth-username", "admin", "The name that goes with `basic-auth-password`. It is no user of the console."),
		secretText("basic-auth-password", "Password for the hosts that would otherwise need no login, such as `${file:/etc/seikan/rest-password}`. Empty means that only API tokens are accepted."),
	}, anyLater("`seatunnel.seikan.http` configures HTTPS on `port`, with PEM files.", "enable-https", "https-port", "key-store-path", "key-store-password", "key-manager-password", "trust-store-path", "trust-store-password"))...),
	section("telemetry", "Metrics and job logs.",
		section("metric", "Prometheus.", toggle("enabled", false, "Serve metrics at `/hazelcast/rest/instance/metrics` on the node port.")),
		section("logs", "Logs of jobs.", toggle("scheduled-deletion-enable", true, "Delete a job's log together with its history."))),
	section("jar-storage", "Jars of connectors.", slices.Concat(
		allNoEffect("jobs cannot bring jars.", "enable", "connector-jar-storage-enable", "connector-jar-storage-mode", "connector-jar-storage-path",
			"connector-jar-cleanup-task-interval", "connector-jar-expiry-time", "jar-ha-storage"))...),
	section("event-report-http", "Where job events are posted, as one JSON array every 10 seconds. Unless the response has a status of 2xx, the array is sent again. At most 2000 events wait; the oldest are dropped.",
		text("url", "", "An HTTP or HTTPS URL. Empty means that no events are posted."),
		option.Option{Key: "headers", Type: option.Map, Sensitive: true, Doc: "Headers of the request."}),
}, anyLater("the master has no thread pool.", "coordinator-service"))...)

var seikanSection = section("seikan", "Seikan's own keys, which SeaTunnel ignores.", slices.Concat([]option.Option{
	text("state-dir", "", "Directory for everything that must survive a restart. The environment variable `SEIKAN_STATE_DIR` overrides it. Default: `$STATE_DIRECTORY` of systemd, otherwise `seikan` in `$XDG_STATE_HOME` or `~/.local/state`, with a subdirectory `worker` for nodes started with `-r worker`."),
	text("bind-address", "", "Address of the node port. Empty means loopback if the member list has only `localhost`, otherwise all addresses."),
	text("memory-bytes", "", "Memory limit of the process, such as `2g` or `512m`. Default: `-Xmx`, otherwise the limit of the machine or its cgroup."),
	text("cluster-key-file", "seikan-cluster.key", "File with the key that proves membership and encrypts secrets. A relative path starts at the directory of this file."),
	whole("lease-ms", 8000, 1000, 600000, "Milliseconds for which a worker may run tasks without contact with the master. Hazelcast's heartbeat keys have no effect on it."),
	whole("voter-replace-seconds", 60, 1, 86400, "Seconds after which another node takes over the vote of an offline one."),
	whole("drain-seconds", 30, 1, 3600, "Seconds that a stopping node waits for its tasks to stop and move to other nodes. systemd waits accordingly."),
	choice("compatibility", "seikan", "Default of `env.compatibility` for new runs, also in local mode. `seatunnel` reads and writes times and decimals "+
		"as SeaTunnel does. Set it on every node.", "seikan", "seatunnel"),
	toggle("rebalance", true, "Move streaming pipelines, one at a time and from a checkpoint, away from nodes that are overloaded or run more than their share. The master's value counts."),
	toggle("witness", false, "This node only votes, so that a cluster of two nodes survives the loss of one: it has the role master, runs no jobs, and hands leadership to another node as soon as one can take it. `seikan setup --witness` sets it."),
	toggle("early-death-proof", true, "Declare a worker dead before its lease ends if its connection was closed and its port refuses connections from the master and one other node."),
	whole("retained-checkpoints", 0, 0, 100000, "Number of completed checkpoints to keep for each pipeline. 0 means `checkpoint.storage.max-retained`."),
	text("min-free-bytes", "1g", "Free space on the state disk below which new jobs are rejected. Running jobs continue until a quarter of it is left; then checkpoints stop, and at 1/32 the node stops."),
	list("allowed-folders", "Absolute paths of the only folders whose files jobs on this node may read and write. Empty means all files of the node's user, except its configuration and state."),
	whole("max-token-days", 0, 0, 3650, "Days after its creation at which an API token expires at the latest, including existing tokens. 0 means no limit. Set it on every node. A reload applies it."),
	auditSection(),
	text("max-body-bytes", "64m", "Maximum size of the body of an HTTP request."),
	section("http", "Who can open the HTTP port, and its certificate. `seikan setup --remote` writes these keys.",
		text("bind-address", "", "Address of the HTTP port. Default: `bind-address`."),
		text("cert", "", "PEM file with the certificate chain for HTTPS on the HTTP port, for browsers. Relative paths start at the directory of this file. Default: `tls.cert`. With either, other hosts must use HTTPS; this host, members and health checks may also use HTTP."),
		text("key", "", "PEM file with the private key of `cert`."),
		toggle("allow-remote-without-login", false, "Answer other hosts without a login, like SeaTunnel. Everyone who can connect to the port can then run any job."),
		text("public-url", "", "Address at which people open this cluster, such as `https://seikan.example.com`, for links in alerts. "+
			"With HTTPS, cookies for its host are `Secure`. Default: the address of the master."),
		list("trusted-proxies", "Addresses and networks of reverse proxies whose `X-Forwarded-For` header names the client for the audit log "+
			"and the limit on sign-in attempts. A reload applies it."),
		list("metrics-from", "Addresses and networks that may read metrics without a login, and nothing else: `[10.0.0.5, 10.1.0.0/24]`. For Prometheus on another host. A reload applies it."),
		toggle("require-login", false, "Require a login for every request, also from this host and from members. Health checks, `metrics-from` and command lines with the cluster key need none. A node then joins only with its own copy of the key. Set it on every node, and restart.")),
	secretsSection,
	cloudSection,
	hostedSection,
	section("tls", "TLS between nodes and clients, on all ports. Off if `cert` is empty.",
		text("cert", "", "PEM file with the certificate chain. Relative paths start at the directory of this file."),
		text("key", "", "PEM file with the private key."),
		text("ca", "", "PEM file with the CA certificates that verify other nodes."),
		choice("client-auth", "require", "Whether clients, including other nodes, must present a certificate issued by `ca`. On the HTTP port, browsers and callers with a login need none.", "none", "optional", "require")),
	section("logs", "Logs of the process.",
		text("dir", "", "Directory. Default: `-Dseatunnel.logs.path`, otherwise `$LOGS_DIRECTORY` of systemd, `logs` in SEATUNNEL_HOME or `logs` in the state directory."),
		choice("level", "info", "Lowest level to log.", "debug", "info", "warn", "error"),
		choice("format", "text", "Format of the log files, the standard output and the journal: SeaTunnel's text, or one JSON object per line.", "text", "json"),
		toggle("per-job", false, "Write a separate file for each job, `job-<id>.log`."),
		text("max-bytes", "100m", "Size at which a file is rotated."),
		text("max-total-bytes", "10g", "Maximum size of all files in the directory, including the logs of jobs. The oldest are deleted first, never the current one. 0 means no limit."),
		whole("max-age-days", 7, 1, 36500, "Days after which a rotated file is deleted."),
		whole("max-files", 100, 1, 100000, "Maximum number of rotated files.")),
}, historySections(), []option.Option{sqlSection(), ssoSection()})...)
