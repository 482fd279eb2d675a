package mysql

import (
	"strings"
	"testing"
)

func TestGrantsThatShowAllDependents(t *testing.T) {
	t.Parallel()
	for grants, want := range map[string]bool{
		"GRANT ALL PRIVILEGES ON *.* TO `u`@`%` WITH GRANT OPTION":                                         true,
		"GRANT REFERENCES ON *.* TO `u`@`%`; GRANT SELECT, LOCK TABLES, TRIGGER ON `my\\_db`.* TO `u`@`%`": true,
		"GRANT USAGE ON *.* TO `u`@`%`; GRANT ALL PRIVILEGES ON `my_db`.* TO `u`@`%`":                      false,
		"GRANT REFERENCES ON *.* TO `u`@`%`; GRANT TRIGGER ON `other`.* TO `u`@`%`":                        false,
		"GRANT REFERENCES ON *.* TO `u`@`%`; GRANT TRIGGER ON `my_db`.`other` TO `u`@`%`":                  false,
		"GRANT SELECT, TRIGGER ON *.* TO `u`@`%`; REVOKE TRIGGER ON `my_db`.* FROM `u`@`%`":                false,
	} {
		if got := seesDependents(strings.Split(grants, "; "), "my_db"); got != want {
			t.Errorf("%s: %t", grants, got)
		}
	}
}
