package source

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestNobodyAnswers(t *testing.T) {
	t.Parallel()
	for _, url := range []string{"jdbc:postgresql://127.0.0.1:1/shop", "jdbc:mysql://127.0.0.1:1/shop"} {
		_, err := try(t, "source", fmt.Sprintf("url = %q, user = u, password = hunter22", url), "", nil)
		jdbctest.WantError(t, err, url, "connection refused")
		if text := err.Error(); strings.Contains(text, "\n") || strings.Count(text, "refused") > 1 || strings.Contains(text, "hunter22") {
			t.Errorf("the error is %q", text)
		}
	}
}
