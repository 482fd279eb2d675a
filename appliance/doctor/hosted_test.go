package doctor

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/config"
)

func TestHostedConnectorsNeedAJarJavaAndPermission(t *testing.T) {
	allowed := &config.Config{Home: "/h", Hosted: config.Hosted{Allow: map[string][]string{"Paimon": {"lake"}}}}
	jars := map[string]HostedJar{"paimon": {Plugin: "Paimon", Path: "/h/connectors/p.jar", SHA256: "abc"}}
	for want, f := range map[string]Facts{
		"p.jar, SHA-256 abc":                  {Config: allowed, Hosted: jars},
		"seatunnel-starter.jar to /h/starter": {Config: allowed},
		"install Java":                        {Config: allowed, Hosted: jars, Drivers: Drivers{JavaError: errors.New("no java")}},
		"MemoryDenyWriteExecute":              {Config: allowed, Hosted: jars, Drivers: Drivers{NoJIT: true}},
		allowKey + ": Paimon":                 {Config: &config.Config{}, Hosted: jars},
	} {
		if found := hostedConnectors(f); len(found) != 1 || !strings.Contains(fmt.Sprint(found), want) {
			t.Errorf("%v, want %s", found, want)
		}
	}
}
