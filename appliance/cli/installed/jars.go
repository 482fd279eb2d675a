package installed

import (
	"sync"

	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/engine/connector/framework/jvm"
	"seikan/engine/connector/hosted"
	"seikan/engine/manage/submit"
)

// FindDrivers makes jobs load JDBC drivers from a SEATUNNEL_HOME, or from the usual one if home is "".
func FindDrivers(t *terminal.Terminal, home string) {
	jvm.SetHome(sync.OnceValue(func() string {
		return config.Home(config.Options{Home: home, Executable: t.Executable()})
	}))
}

// HostAsUser allows all installed connectors, because a local job has the rights of the person who runs it. jvm is -DJvmOption.
func HostAsUser(t *terminal.Terminal, jvm string) {
	hosted.Configure(sync.OnceValue(func() hosted.Settings {
		cfg, _ := config.Load(config.Options{Role: config.Client, JVMOption: jvm, Executable: t.Executable()}) // seikan config check reports its problems
		return hosted.Settings{JavaOptions: cfg.JVM.Hosted, HeapBytes: cfg.Hosted.HeapBytes}
	}))
}

// HostAsNode allows only the connectors that the administrator has listed.
func HostAsNode(cfg *config.Config) {
	grants := submit.HostedGrants(cfg.Hosted.Allow)
	submit.SetNodeGrants(grants)
	hosted.Configure(func() hosted.Settings {
		return hosted.Settings{JavaOptions: cfg.JVM.Hosted, HeapBytes: cfg.Hosted.HeapBytes, Allows: grants.Allows}
	})
}
