//go:build cdc

package wholedatabase

import "testing"

func TestARepairOfAJobFileSparesATargetThatWasCutOver(t *testing.T) {
	t.Parallel()
	source, target := oneUser(t, "postgres"), newDatabase(t, "sqlite", "")
	job := printedJob(t, "", source.url, target.url)
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--follow", "--cutover")
	state, repair := t.TempDir(), []string{"verify", job, "--repair", "--yes"}
	seikan(t, state, 0, repair...)

	target.run("INSERT INTO users VALUES (2)")
	contains(t, seikan(t, state, 1, repair...), "was cut over", "--restart")
	target.expect(userIDs, "1, 2")

	seikan(t, state, 0, "run", job, "--restart")
	seikan(t, state, 0, repair...)
	target.expect(userIDs, "1")
}
