package cli

import (
	"sync"

	"seikan/appliance/config"
	"seikan/engine/connector/framework/jvm"
)

// findDrivers makes jobs load JDBC drivers from a SEATUNNEL_HOME, or from the usual one if home is "".
func findDrivers(t *terminal, home string) {
	jvm.SetHome(sync.OnceValue(func() string {
		return config.Home(config.Options{Home: home, Executable: t.executable()})
	}))
}
