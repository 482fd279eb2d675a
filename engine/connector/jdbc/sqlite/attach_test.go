package sqlite

import (
	"strings"
	"testing"

	"seikan/engine/plugin/pathguard"
)

func TestStatementsReachOnlyTheFilesThatTheGuardAllows(t *testing.T) {
	private, public := t.TempDir(), t.TempDir()
	db, err := openGuarded(public+"/main.db?_pragma=synchronous(0)", pathguard.Of(private))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for statement, allowed := range map[string]bool{
		"VACUUM":                               true,
		"VACUUM INTO '" + public + "/copy.db'": true,
		"VACUUM INTO '" + private + "/' || 'copy.db'":                                      false,
		"ATTACH ':memory:' AS a":                                                           true,
		"ATTACH '" + public + "/b.db' AS b":                                                true,
		"ATTACH '" + private + "/c.db' AS c":                                               false,
		"ATTACH '" + private + "/' || 'd.db' AS d":                                         false,
		"ATTACH 'file:" + strings.ReplaceAll(private, "/", "%2f") + "/e.db?mode=rwc' AS e": false,
	} {
		_, err := db.ExecContext(t.Context(), statement)
		if (err == nil) != allowed || (err != nil && !strings.Contains(err.Error(), "authoriz")) {
			t.Errorf("%s: %v", statement, err)
		}
	}
}
