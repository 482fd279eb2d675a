package setupcmd

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"seikan/appliance/cli/installed"
	"seikan/appliance/config"
	"seikan/appliance/setup"
	"seikan/appliance/unit"
)

// remotes are the values of --remote.
const remotes = "members, login or anyone"

// hostNames returns the names and addresses under which browsers may know this host, for its certificate.
func hostNames(ctx context.Context, a setup.Answers) []string {
	own := config.LocalAddresses()
	var addrs, members []string
	for _, ip := range own {
		if !ip.IsLinkLocalUnicast() {
			addrs = append(addrs, ip.String())
		}
	}
	var listed []config.Member
	for _, text := range a.Members {
		if m, err := config.ParseMember(text); err == nil {
			listed = append(listed, m)
		}
	}
	for _, p := range config.Resolve(ctx, net.DefaultResolver, listed) {
		if len(p.Addrs) > 0 && slices.Contains(own, p.Addrs[0]) {
			members = append(members, p.Member.Host)
		}
	}
	name, _ := os.Hostname() // without one, the others remain
	return setup.NamesOfHost(name, members, addrs)
}

// consoleAt returns the address of the console, and how other computers can open it.
func consoleAt(cfg *config.Config) string {
	host, err := os.Hostname()
	if err != nil {
		host = "HOST"
	}
	port := cfg.HTTP.Port
	if UsesAuthority(cfg) && !cfg.Network.OnlyLoopback() && cfg.HTTP.BindAddress == "" {
		return fmt.Sprintf("https://%s:%d/", host, port)
	}
	switch setup.Of(cfg).Remote {
	case setup.Login:
		url := fmt.Sprintf("https://%s:%d/", host, port)
		if setup.Of(cfg).OwnCertificate() {
			url += " (browsers warn about the certificate until you replace " + cfg.HTTP.Cert + " with one that they trust)"
		}
		return url
	case setup.Anyone:
		return fmt.Sprintf("http://%s:%d/", host, port)
	}
	return fmt.Sprintf("http://localhost:%d/ (from other computers after seikan setup --remote login, or through ssh -L %d:localhost:%d %s)", port, port, port, host)
}

// nextStep returns the command that makes the node use its configuration. changed says whether it is another one than before.
func nextStep(ctx context.Context, cfg *config.Config, flag string, changed bool) string {
	const check = ", then check the node with seikan doctor"
	if start := installed.Packages.StartCommand(cfg.Home, cfg.Role); start != "" {
		name := start[strings.LastIndex(start, " ")+1:]
		if slices.ContainsFunc(installed.Packages.Statuses(ctx), func(s unit.Status) bool { return s.Name == name && s.Active == "active" }) {
			if !changed {
				return "check the node with seikan doctor"
			}
			start = "systemctl restart " + name
		}
		return start + check
	}
	start := "seikan server"
	if cfg.Role != config.Hybrid {
		start += " -r " + string(cfg.Role)
	}
	if flag != "" {
		start += " --home " + flag
	}
	if changed {
		start += " (stop the node first if it is running)"
	}
	return start + check
}
