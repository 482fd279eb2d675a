package doctor

import (
	"archive/zip"
	"errors"
	"testing"

	"seikan/appliance/config"
)

func TestDriversNeedJava(t *testing.T) {
	oracle := []string{"ojdbc8.jar"}
	missing := errors.New("java was not found")
	for _, c := range []struct {
		facts Drivers
		want  Level
	}{
		{Drivers{Names: oracle}, Good},
		{Drivers{Names: oracle, JavaError: missing}, Warning},
		{Drivers{Names: oracle, NoJIT: true}, Warning},
		{Drivers{Unreadable: zip.ErrFormat}, Warning},
		{Drivers{Names: []string{"mysql-connector-j-8.4.0.jar"}, JavaError: missing}, Good},
	} {
		if found := drivers(Facts{Config: &config.Config{Home: "/opt/seikan"}, Drivers: c.facts}); found[0].Level != c.want {
			t.Errorf("%+v: %+v", c.facts, found)
		}
	}
}
