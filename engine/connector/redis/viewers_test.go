package redis

import (
	"strings"
	"testing"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/foundation/advice"
)

func TestViewersSeePrivilegesButNoValues(t *testing.T) {
	t.Parallel()
	for want, err := range map[string]error{
		"NOAUTH":         classify("db", redis.Error("NOAUTH Authentication required.")),
		"no permissions": classify("db", redis.Error("NOPERM User app has no permissions to access the 'Atlantis' key")),
		"db: [withheld]": classify("db", redis.Error("ERR unknown command 'SET', with args beginning with: 'Atlantis'")),
	} {
		shown := advice.Of(advice.WhileHandlingRows(err)).WithoutRows().Error()
		if strings.Contains(shown, "Atlantis") || !strings.Contains(shown, want) {
			t.Errorf("of %q, viewers see %q; want %q and no value", err, shown, want)
		}
	}
}
