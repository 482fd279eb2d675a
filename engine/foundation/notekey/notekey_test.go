package notekey

import (
	"fmt"
	"os"
	"regexp"
	"testing"
)

func TestStoredKeysNeverChange(t *testing.T) {
	pinned := []struct {
		key    fmt.Stringer
		stored string
	}{
		{Prepared(1, "PLUGIN"), "1-PLUGIN"},
		{PreparedAgain(Prepared(1, "PLUGIN"), "REVISION"), "1-PLUGINREVISION"},
		{Examined(Prepared(1, "PLUGIN"), "REVISION"), "1-PLUGINREVISION-examined"},
		{Dropped(2), "dropped:2"},
		{DeletedFirst(), "note:deleted first"},
		{ReplacedEarly(), "note:replaced early"},
		{Staged(), "note:staged"},
		{Staging("ACTION", "TABLE"), "note:ACTION TABLE"},
		{StagingPhase("NAME", "ID"), "note:NAME\nID"},
		{TargetStarts(), "note:targets at the start"},
		{Tallies(2, "RUN"), "note:rows written by pipeline 2 of run RUN"},
		{CountingPipeline([]int{1, 2}, "RUN"), "note:pipeline that counts for [1 2] of run RUN"},
		{FileForms("DIGEST"), "note:file forms DIGEST"},
		{PartitionSpelling("DIGEST"), "note:partition spelling DIGEST"},
		{MongoDBForms("ACTION", "TABLE", "COLLECTION"), "note:mongodb forms ACTION TABLE COLLECTION"},
		{Swap("ACTION", "TABLE"), "note:swap ACTION TABLE"},
		{LogBegan(2), "note:log began 2"},
		{LogStopped(2), "note:log stopped 2"},
		{LeftRows(), "note:left rows"},
		{SuspendedRun(), "note:suspended run"},
		{SuspendedRuns(), "note:suspended-runs"},
		{ClosedRows(), "note:closed-rows"},
		{StartsOver(), "note:starts over"},
		{RecordedCutover(), "note:recorded cutover"},
		{RecordedStream(1, "a"), "note:recorded stream 1 a"},
		{AdvancedRecords(1), "note:advanced records 1"},
		{PeriodSplits(1), "note:period splits 1"},
		{Masks(), "note:masks"},
		{Inputs(1), "note:inputs 1"},
		{Routes(1), "note:routes 1"},
		{Appended(1, 2, 3), "note:appended 1 2 3"},
		{SuspectedTables(1, 2), "note:suspected tables 1 2"},
		{LostTarget(1, "a"), "note:lost target 1 a"},
		{PointWriter(1, "ACTION", 2), "note:point writer 1 ACTION 2"},
		{GuardedPass(1, "TABLE"), "note:guarded pass 1 TABLE"},
		{ExcludedColumns(1), "note:excluded columns 1"},
		{SkippedTable(1, "TABLE"), "note:skipped table 1 TABLE"},
		{NewestSection(1), "note:newest section 1"},
		{FormerTarget("FORMER", "NAMED"), "note:former target FORMER for NAMED"},
		{JobFile(), "note:job file"},
		{UnknownRestore(), "note:unknown restore"},
		{Abandoned(), "note:abandoned"},
		{Selection(), "note:selection"},
		{Handover(), "note:handover"},
		{SeaTunnelZone(), "note:seatunnel zone"},
		{Writing(2), "note:writing pipeline 2"},
		{Stopped(2), "note:stopped pipeline 2"},
		{Revised("ITEM"), "note:revised ITEM"},
		{FormerSpelling(2), "note:former spelling 2"},
		{IgnoredFileOptions("DIGEST"), "note:ignored file options DIGEST"},
		{Unstaged(2, "ACTION"), "note:unstaged 2 ACTION"},
		{KeyPlacement("TOPIC", "TABLE"), "note:key placement TOPIC TABLE"},
		{FirstTopicIDs(2), "note:first topic ids 2"},
		{ReplicationSlot("SLOT", "DATABASE", "SERVER"), "note:replication slot SLOT of DATABASE on SERVER"},
		{HostedWriting("ACTION"), "note:hosted writing ACTION"},
		{HostedSink("ACTION", "TABLE"), "note:hosted sink ACTION TABLE"},
		{HostedCommit("JOB", 2, "ACTION", "TABLE"), "note:hosted commit JOB 2 ACTION TABLE"},
	}
	for _, p := range pinned {
		if p.key.String() != p.stored {
			t.Errorf("the stored key %q has become %q", p.stored, p.key)
		}
	}
	source, err := os.ReadFile("notekey.go")
	if err != nil {
		t.Fatal(err)
	}
	if declared := regexp.MustCompile(`(?m)^func [A-Z]`).FindAll(source, -1); len(declared) != len(pinned) {
		t.Errorf("%d keys are declared, but this test pins %d", len(declared), len(pinned))
	}
}
