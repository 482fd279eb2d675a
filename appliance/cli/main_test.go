package cli

import (
	"os"
	"testing"
	"time"

	"seikan/appliance/testbed"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC
	os.Exit(testbed.Main(m))
}
