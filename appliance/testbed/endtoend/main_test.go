package endtoend

import (
	"os"
	"testing"

	"seikan/appliance/testbed"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }
