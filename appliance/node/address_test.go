package node

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/config"
)

// If the member list has names, certificates are needed for these names only, not for addresses.
func TestNodesNeedCertificatesForTheirNamesAlone(t *testing.T) {
	name, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	for host, bound := range map[string]string{"localhost": "", name: "0.0.0.0"} {
		t.Run("bound to "+bound, func(t *testing.T) {
			if _, err := net.LookupHost(host); err != nil {
				t.Skip("this machine does not know its own name: ", err)
			}
			dir := t.TempDir()
			writeCertificate(t, dir, host)
			cert := filepath.Join(dir, "cert.pem")
			key := filepath.Join(dir, "key.pem")
			ports := freePorts(t, 2)
			members := []string{fmt.Sprintf("%s:%d", host, ports[0]), fmt.Sprintf("%s:%d", host, ports[1])}
			var all []*Server
			for _, p := range ports {
				s, _, err := startNode(t, p, members, func(c *config.Config) {
					c.TLS = config.TLS{Cert: cert, Key: key, CA: cert, ClientAuth: "require"}
					c.Network.BindAddress = bound
				})
				if err != nil {
					t.Fatal(err)
				}
				all = append(all, s)
			}
			for _, s := range all {
				wait.For(t, "it serves", func() bool { return s.Ready(t.Context()) && s.sees(2) && len(s.gossip.Members()) == 2 })
			}
		})
	}
}
