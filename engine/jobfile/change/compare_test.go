package change

import (
	"reflect"
	"testing"
)

// following returns a version that follows the table t into the upserting target t, after some edits.
func following(edits ...func(*Table)) Version {
	route := Route{
		Digests:        map[Aspect]string{Source: "source", Target: "target"},
		TargetLocation: "server/t",
		TargetName:     "t",
		Overwrites:     true,
	}
	table := Table{Pipeline: 1, Name: "t", KeepsState: true, Rereads: true, Routes: []Route{route}}
	for _, edit := range edits {
		edit(&table)
	}
	return Version{Tables: []Table{table}}
}

func with(aspect Aspect) func(*Table) {
	return func(t *Table) { t.Routes[0].Digests[aspect] = "edited" }
}

func movedTo(name, location string) func(*Table) {
	return func(t *Table) {
		t.Routes[0].Digests[Target] = location
		t.Routes[0].TargetName = name
		t.Routes[0].TargetLocation = location
	}
}

func appendOnly(t *Table) { t.Routes[0].Overwrites = false }
func mirror(t *Table)     { t.Mirror = true }

func TestP13Compare(t *testing.T) {
	t.Parallel()
	type outcome struct {
		Kind          Kind
		Obstacle      Obstacle
		Restricts     bool
		MirrorDeletes bool
		Deletions     []string
	}
	secondSink := func(t *Table) { t.Routes = append(t.Routes, following(movedTo("u", "server/u")).Tables[0].Routes...) }
	for name, c := range map[string]struct {
		before, after Version
		want          outcome
	}{
		"no edit":   {following(), following(), outcome{Kind: Unchanged}},
		"new table": {Version{}, following(mirror), outcome{Kind: Added, Deletions: []string{"rows:t"}}},
		"removed":   {following(), Version{}, outcome{Kind: Removed, Restricts: true, Deletions: []string{"table:t"}}},
		"new mask": {following(), following(with(Masks)),
			outcome{Kind: CopiedAgain, Restricts: true, Deletions: []string{"rows:t"}}},
		"removed mask": {following(with(Masks)), following(), outcome{Kind: CopiedAgain, Deletions: []string{"rows:t"}}},
		"new mask, append-only": {following(appendOnly), following(appendOnly, with(Masks)),
			outcome{Kind: OutOfSync, Obstacle: WouldDuplicate, Restricts: true}},
		"new types, from a queue": {following(), following(with(Types), func(t *Table) { t.Rereads = false }),
			outcome{Kind: OutOfSync, Obstacle: CannotReread}},
		"new types, no state": {following(appendOnly), following(appendOnly, with(Types), func(t *Table) { t.KeepsState = false }),
			outcome{Kind: CopiedAgain}},
		"new target, append-only": {following(appendOnly), following(appendOnly, movedTo("u", "server/u")),
			outcome{Kind: CopiedAgain, Deletions: []string{"table:t"}}},
		"namesake elsewhere, append-only": {following(appendOnly), following(appendOnly, movedTo("t", "other/t")),
			outcome{Kind: OutOfSync, Obstacle: WouldDuplicate}},
		"same target, written differently": {following(), following(with(Target)), outcome{Kind: Unchanged}},
		"a variable has another value": {following(), following(func(t *Table) { t.Routes[0].TargetLocation = "server/u" }),
			outcome{Kind: Unchanged}},
		"a second sink":            {following(), following(secondSink), outcome{Kind: CopiedAgain}},
		"a second sink is removed": {following(secondSink), following(), outcome{Kind: Unchanged, Deletions: []string{"table:u"}}},
		"a second sink, append-only": {following(appendOnly), following(appendOnly, secondSink),
			outcome{Kind: OutOfSync, Obstacle: WouldDuplicate}},
		"a mirror's own target": {following(mirror), following(mirror, with(Filter)),
			outcome{Kind: CopiedAgain, Restricts: true, MirrorDeletes: true, Deletions: []string{"rows:t"}}},
		"a mirror's new target": {following(mirror), following(mirror, movedTo("u", "server/u")),
			outcome{Kind: CopiedAgain, Deletions: []string{"table:t", "rows:u"}}},
	} {
		t.Run(name, func(t *testing.T) {
			plan := Compare(c.before, c.after)
			if len(plan) != 1 {
				t.Fatalf("%d tables in %+v", len(plan), plan)
			}
			table := plan[0]
			got := outcome{Kind: table.Kind, Obstacle: table.Obstacle, Restricts: plan.Restricts(), MirrorDeletes: table.MirrorDeletes}
			for _, d := range plan.Deletions() {
				got.Deletions = append(got.Deletions, d.ID())
			}
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestP13SimilarSinksKeepTheirRoutes(t *testing.T) {
	t.Parallel()
	for _, digest := range []string{"target", "another routing key"} {
		second := following(appendOnly).Tables[0].Routes[0]
		second.Sink = 1
		second.Digests[Target] = digest
		v := following(appendOnly, func(t *Table) { t.Routes = append(t.Routes, second) })
		if c := Compare(v, v)[0]; c.Kind != Unchanged || c.Deletions != nil {
			t.Errorf("%s: got %+v", digest, c)
		}
		if was, _ := Predecessor(v.Tables[0], second); was.Sink != second.Sink {
			t.Errorf("%s: the second sink continues sink %d", digest, was.Sink)
		}
	}
}
