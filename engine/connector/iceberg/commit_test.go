package iceberg

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"testing"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/fileio"
)

func TestAForgottenCommitIsInDoubt(t *testing.T) {
	stored := ice.Properties{}
	for run := range int64(2 * maxMarkers) {
		maps.Copy(stored, markers(stored, []commit{{Stream: fmt.Sprint(run), Checkpoint: 5, Time: 1000 + run}}))
		maps.DeleteFunc(stored, func(_, value string) bool { return value == "" })
	}
	if _, err := unapplied(stored, []commit{{Stream: "3", Checkpoint: 5, Time: 1003}}); err == nil || len(stored) > maxMarkers+2 {
		t.Errorf("%d properties; error %v", len(stored), err)
	}
	left, err := unapplied(stored, []commit{{Stream: "150", Checkpoint: 5, Time: 1150}, {Stream: "3", Checkpoint: 6, Time: 2000}})
	if err != nil || len(left) != 1 || left[0].Checkpoint != 6 {
		t.Errorf("unapplied: %v, %v", left, err)
	}
}

func TestMaintenanceGetsItsShareOfTheTime(t *testing.T) {
	var b budget
	now, rounds := time.Unix(0, 0), 0
	for now.Unix() < 4000 {
		b.spend(func() time.Time { return now }, func() { now, rounds = now.Add(5*time.Second), rounds+1 })
		now = now.Add(time.Second)
	}
	if rounds < 200 || rounds > 203 {
		t.Errorf("%d rounds of 5 s in 4,000 s", rounds)
	}
}

func TestAStaleWriterCannotReuseADeletedVersion(t *testing.T) {
	ctx := t.Context()
	name := catalog.Name{Namespace: "n", Table: "t"}
	c, _ := catalog.New(catalog.Config{Properties: ice.Properties{"type": "hadoop", "warehouse": t.TempDir()}, Files: fileio.New(hadoop.Settings{})})
	err := c.Create(ctx, name, catalog.Definition{Schema: ice.NewSchema(0), Properties: ice.Properties{catalog.DeleteOldMetadata: "true", "write.metadata.previous-versions-max": "1"}})
	stale, _ := c.Load(ctx, name)
	for i, current := 0, stale; i < 4 && err == nil; i++ {
		current, err = c.Commit(ctx, current, &catalog.Update{Set: ice.Properties{"n": fmt.Sprint(i)}})
		if _, err := c.Commit(ctx, stale, &catalog.Update{Set: ice.Properties{"n": "stale"}}); !errors.Is(err, catalog.ErrConflict) {
			t.Errorf("after %d commits: %v", i+1, err)
		}
	}
	if last, unread := c.Load(ctx, name); cmp.Or(err, unread) != nil || last.Properties["n"] != "3" {
		t.Errorf("%v, %v, %v", last, err, unread)
	}
}

func TestAStaleHintDoesNotHideNewerVersions(t *testing.T) {
	ctx := t.Context()
	name := catalog.Name{Namespace: "n", Table: "t"}
	dir := t.TempDir()
	config := catalog.Config{Properties: ice.Properties{"type": "hadoop", "warehouse": dir}, Files: fileio.New(hadoop.Settings{})}
	writer, _ := catalog.New(config)
	err := writer.Create(ctx, name, catalog.Definition{Schema: ice.NewSchema(0)})
	current, _ := writer.Load(ctx, name)
	for version := 2; version <= 4 && err == nil; version++ {
		current, err = writer.Commit(ctx, current, &catalog.Update{Set: ice.Properties{"version": fmt.Sprint(version)}})
	}
	err = errors.Join(err, os.Remove(dir+"/n/t/metadata/v3.metadata.json"), os.WriteFile(dir+"/n/t/metadata/version-hint.text", []byte("2"), 0o600))
	reader, _ := catalog.New(config)
	for range 2 {
		if last, unread := reader.Load(ctx, name); cmp.Or(err, unread) != nil || last.Properties["version"] != "4" {
			t.Errorf("%v, %v, %v", last, err, unread)
		}
	}
}

func TestARollbackIsNoticed(t *testing.T) {
	for head, want := range map[int]bool{1: true, 2: false, 3: false} {
		m, err := catalog.Parse(fmt.Appendf(nil, `{"format-version":1,"location":"l","schema":{"type":"struct","fields":[]},"partition-spec":[],"current-snapshot-id":%d,"snapshots":[
{"snapshot-id":1,"timestamp-ms":1}, {"snapshot-id":2,"parent-snapshot-id":1,"timestamp-ms":2,"summary":{"seikan.stream":"own"}}, {"snapshot-id":3,"parent-snapshot-id":2,"timestamp-ms":3}]}`, head))
		if err != nil || (rolledBack(m, catalog.MainBranch, "own") != nil) != want {
			t.Errorf("head %d: want %v; %v", head, want, err)
		}
	}
}
