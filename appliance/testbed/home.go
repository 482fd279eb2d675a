package testbed

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Home is the SEATUNNEL_HOME of one node.
type Home struct {
	Dir     string // of this node only
	Shared  string // shared by all nodes: checkpoints and the cluster key; "": the key is in the configuration directory
	Bin     string // the program
	Cluster string // name
	Ports   []int  // of all nodes, on loopback
	Port    int    // of this one
	HTTP    int    // HTTP port; 0: it is off
	// Members replaces Ports if the nodes have addresses of their own.
	Members []string
	// Role is "master" or "worker" for a node that has only one of them.
	Role string
	// Interval of checkpoints in ms.
	Interval int
	// Checkpoints is the plugin-config of the checkpoint storage; nil: a folder in Shared.
	Checkpoints map[string]string
	// Backups has the properties of the map-store; nil: no backups.
	Backups map[string]string
	// Additional lines, "key: value", below seatunnel.engine, its checkpoint and checkpoint.storage, seatunnel.seikan, and hazelcast.
	Engine, Checkpoint, Storage, Seikan, Hazelcast []string
}

// LocalStorage returns the settings of a checkpoint storage or map-store in a local folder.
func LocalStorage(folder string) map[string]string {
	return map[string]string{"storage.type": "hdfs", "fs.defaultFS": "file:///", "namespace": folder}
}

// Write writes the configuration and creates links with the program's names.
func (h Home) Write() error {
	for _, dir := range []string{"config", "bin"} {
		if err := os.MkdirAll(filepath.Join(h.Dir, dir), 0o700); err != nil {
			return err
		}
	}
	hazelcast := "hazelcast.yaml"
	if h.Role != "" {
		hazelcast = "hazelcast-" + h.Role + ".yaml"
	}
	for name, text := range map[string]string{"seatunnel.yaml": h.engineConfig(), hazelcast: h.memberConfig(), "hazelcast-client.yaml": h.clientConfig()} {
		if err := os.WriteFile(filepath.Join(h.Dir, "config", name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	for _, name := range []string{"seikan", "seatunnel.sh", "seatunnel-cluster.sh"} {
		if err := os.Symlink(h.Bin, filepath.Join(h.Dir, "bin", name)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

func (h Home) engineConfig() string {
	checkpoints, seikan := h.Checkpoints, indented(4, h.Seikan)
	if checkpoints == nil {
		checkpoints = LocalStorage(filepath.Join(h.Shared, "checkpoints"))
	}
	if h.Shared != "" {
		seikan += "    cluster-key-file: " + filepath.Join(h.Shared, "seikan-cluster.key") + "\n"
	}
	return fmt.Sprintf(`seatunnel:
  engine:
%s    http: { enable-http: %t, port: %d }
    checkpoint:
%s      interval: %d
      storage:
        type: hdfs
        plugin-config: %s
%s  seikan:
%s`, indented(4, h.Engine), h.HTTP > 0, max(h.HTTP, 1), indented(6, h.Checkpoint), h.Interval, flow(checkpoints), indented(8, h.Storage), seikan)
}

func (h Home) memberConfig() string {
	members, more := h.Members, indented(2, h.Hazelcast)
	if members == nil {
		for _, port := range h.Ports {
			members = append(members, fmt.Sprintf("127.0.0.1:%d", port))
		}
	}
	if h.Backups != nil {
		more += fmt.Sprintf("  map: { 'engine*': { map-store: { enabled: true, properties: %s } } }\n", flow(h.Backups))
	}
	return fmt.Sprintf(`hazelcast:
  cluster-name: %s
  network:
    rest-api: { enabled: true, endpoint-groups: { DATA: { enabled: true }, CLUSTER_WRITE: { enabled: true } } }
    join: { tcp-ip: { enabled: true, member-list: %s } }
    port: { auto-increment: false, port: %d }
%s`, h.Cluster, flow(members), h.Port, more)
}

func (h Home) clientConfig() string {
	return fmt.Sprintf(`hazelcast-client:
  cluster-name: %s
  connection-strategy: { connection-retry: { cluster-connect-timeout-millis: 20000 } }
  network: { cluster-members: [ "127.0.0.1:%d" ] }
`, h.Cluster, h.Port)
}

func indented(spaces int, lines []string) (out string) {
	for _, line := range lines {
		out += strings.Repeat(" ", spaces) + line + "\n"
	}
	return out
}

// flow formats strings in YAML's flow style, of which JSON is a subset.
func flow[T []string | map[string]string](value T) string {
	text, _ := json.Marshal(value) // strings always encode
	return string(text)
}

// Command returns a command that runs the program under one of its names.
func (h Home) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(h.Dir, "bin", name), args...)
	cmd.Env = append(os.Environ(), "SEATUNNEL_HOME="+h.Dir, "SEIKAN_STATE_DIR="+filepath.Join(h.Dir, "state"))
	return cmd
}
