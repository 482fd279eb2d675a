package incremental

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
)

// versionOf parses sources that are separated by "|". Each is "TABLE ROUTE...", and a route is TARGET[@HOST][:FILTER][#CURSOR]. A
// target whose name begins with k replaces rows by a key, and one that begins with $ is written as a variable.
func versionOf(text string) (v change.Version) {
	for i, source := range strings.Split(text, "|") {
		words := strings.Fields(source)
		t := change.Table{Pipeline: i + 1, Name: words[0], KeepsState: true, Rereads: true}
		for _, word := range words[1:] {
			word, cursor, _ := strings.Cut(word, "#")
			target, filter, _ := strings.Cut(word, ":")
			location, isVariable := strings.CutPrefix(target, "$")
			name, _, _ := strings.Cut(location, "@")
			if isVariable {
				target = "$"
			}
			digests := map[change.Aspect]string{change.Target: target, change.Filter: filter, change.Cursor: "column" + cursor}
			r := change.Route{Digests: digests, TargetName: name, TargetLocation: "at " + location, Overwrites: name[0] == 'k'}
			r.Variable = isVariable
			t.Routes = append(t.Routes, r)
		}
		v.Tables = append(v.Tables, t)
	}
	return v
}

// step is a run. Before the nth run, the row n is added to each table.
type step struct {
	version string
	// how has any of: old (release), fails, saved, prune, empty (targets), dropped (first target), resumed, idle (no new row),
	// edited (file), masked.
	how  string
	want string // by pipeline: the rows that are read, and the codes of the differences
}

func (j *job) perform(n, rows int, s step, before string) string {
	version := versionOf(s.version)
	is := func(word string) bool { return strings.Contains(s.how, word) }
	start := Start{Version: version, Upgraded: !is("old"), Resumed: is("resumed"), Prunes: func(string) bool { return true }}
	start.Contents = func(string, int) Contents {
		if is("empty") {
			return Empty
		}
		return HasRows
	}
	start.Created = func(_ string, route int) bool { return is("dropped") && route == 0 }
	start.Edit = func(change.Table) (Edit, error) {
		if is("edited") {
			return OtherFile, nil
		}
		if is("masked") {
			return MaskAdded, nil
		}
		return NoEdit, nil
	}
	if is("masked") {
		version.Tables[0].Routes[0].Digests[change.Masks] = "hash"
	}
	if is("saved") {
		encoded, err := versionOf(before).Encode()
		j.check(err)
		start.Approval = &change.Approval{Before: encoded}
	}
	if is("prune") {
		start.Approval.Delete = change.Compare(versionOf(before), version).Deletions()
	}
	first := j.run(strconv.Itoa(n), "job")
	var results []string
	for _, table := range version.Tables {
		l := *first
		l.Pipeline = table.Pipeline
		results = append(results, j.read(&l, start, table.Name, rows, is("fails")))
	}
	j.ends(first, state.Failed) // read has finished the list
	return strings.Join(results, " | ")
}

// read does what a source with a cursor does.
func (j *job) read(l *List, start Start, table string, rows int, fails bool) string {
	ctx := j.t.Context()
	differences, err := l.Begin(ctx, start)
	if err != nil {
		return strings.Split(err.Error(), " than")[0]
	}
	key := l.Scope(table) + table
	known, err := l.Known(ctx)
	j.check(err)
	cursor, _ := known(key)
	var words []string
	for n := len(cursor) + 1; n <= rows; n++ {
		words = append(words, strconv.Itoa(n))
	}
	_, err = l.Claim(ctx, map[string]string{key: strings.Repeat("x", rows)})
	j.check(err)
	if l.Pruned() != nil {
		words = append(words, "pruned")
	}
	for _, d := range differences {
		words = append(words, string(d.Code))
	}
	for _, d := range slices.Concat(l.LeftRows(func(string, int) bool { return false }), l.Recreated()) {
		words = append(words, string(d.Code))
	}
	if !fails {
		j.check(l.Settle(ctx, func(string) bool { return len(cursor) < rows }))
		j.check(l.Finish(ctx))
	}
	return strings.Join(words, " ")
}

func (j *job) check(err error) {
	j.t.Helper()
	if err != nil {
		j.t.Fatal(err)
	}
}

func TestP13StateBelongsToASourceAndATarget(t *testing.T) {
	t.Parallel()
	for name, steps := range map[string][]step{
		"back to an earlier target": {{"t a", "", "1"}, {"t b", "", "1 2"}, {"t a", "", "2 3"}, {"t b", "", "3 4"}},
		"a failed copy":             {{"t a", "", "1"}, {"t b", "fails", "1 2"}, {"t a", "", "2 3"}, {"t b", "", "1 2 3 4"}},
		"back after a failed edit":  {{"t k", "", "1"}, {"t k:x", "fails", "1 2 rows_extra"}, {"t k", "", "1 2 3 rows_extra"}},
		"a variable":                {{"t $a", "", "1"}, {"t $b", "", "2"}},
		"removed and added back":    {{"t a|u b", "", "1 | 1"}, {"u b", "", "2"}, {"t a|u b", "", "2 3 | 3"}},
		"added back after a drop":   {{"t a|u b", "", "1 | 1"}, {"u b", "", "2"}, {"t a|u b", "empty", "1 2 3 | 3"}},
		"reordered":                 {{"t a|t b", "", "1 | 1"}, {"t b", "", "2"}, {"t b|t a", "", "3 | 2 3"}},
		"two tables, one target":    {{"t k|u k", "", "1 | 1"}, {"t k:x|u k", "saved prune", "1 2 rows_extra | 2"}},
		"divided":                   {{"t a b", "", "1"}, {"t a|t b", "", "2 | 2"}, {"t a|t b", "", "3 | 3"}},
		"joined":                    {{"t a", "", "1"}, {"t k", "", "1 2"}, {"t k a", "", "3 out_of_sync"}},
		"a sink was left out":       {{"t k a", "", "1"}, {"t k", "", "2"}, {"t k a", "", "3 out_of_sync"}},
		"a namesake":                {{"t a@1", "", "1"}, {"t a@2", "", "2 out_of_sync"}, {"t a@3", "empty", "1 2 3"}},
		"another cursor":            {{"t a", "", "1"}, {"t a#2", "", "table t has another cursor column"}, {"t a", "", "2 3"}},
		"restored with an edit":     {{"t k", "", "1"}, {"t k:x", "resumed", "2 out_of_sync"}, {"t k:x", "", "1 2 3 rows_extra"}},
		"an edit that wrote nothing": {
			{"t a", "", "1"}, {"t a:x", "idle", "out_of_sync"}, {"t a", "", "2"}},
		"append-only": {
			{"t a", "", "1"}, {"t a:x", "", "2 out_of_sync"}, {"t a", "", "3 out_of_sync"}, {"t a", "empty", "1 2 3 4"}, {"t a", "", "5"}},
		"rows left behind": {
			{"t k", "", "1"}, {"t k:x", "", "1 2 rows_extra"}, {"t k:x", "", "3 rows_extra"}, {"t k:x", "empty", "1 2 3 4"}},
		"pruned once": {
			{"t k", "", "1"}, {"t k:x", "saved prune fails", "1 2 pruned"}, {"t k:x", "", "1 2 3 pruned"}, {"t k:x", "", "4"}},
		"dropped":             {{"t a", "dropped empty", "1"}, {"t a", "dropped empty", "1 2"}, {"t a", "empty", "3"}},
		"one of two dropped":  {{"t a b", "", "1"}, {"t a b", "dropped", "2 out_of_sync"}, {"t a b", "empty", "1 2 3"}},
		"a variable's table":  {{"t $k", "old", "1"}, {"t $k", "dropped", "2"}, {"t $k2", "dropped", "3"}},
		"masked at adoption":  {{"t k", "old", "1"}, {"t k", "masked", "1 2 rows_extra"}},
		"masked, append-only": {{"t a", "old", "1"}, {"t a", "masked", "2 out_of_sync"}, {"t a", "masked", "3 out_of_sync"}},
		"edited at adoption":  {{"t k", "old", "1"}, {"t k2", "edited", "2 out_of_sync"}, {"t k2", "", "3 out_of_sync"}},
		"a staging table": {
			{"t a", "old", "1"}, {"t a", "dropped empty", "2 out_of_sync"}, {"t a", "", "3 out_of_sync"}, {"t a", "empty", "4"}},
		"adopted": {{"t k", "old", "1"}, {"t k", "", "2"}, {"t kraw", "", "1 2 3"}},
		"adopted twins": {
			{"t a|t b", "old", "1 | 1"}, {"t a|t b", "", "2 | 2"}, {"t a", "", "3"}, {"t a|t b", "", "4 | 4 out_of_sync"}},
		"saved before adoption": {{"t a", "old", "1"}, {"t b", "saved", "1 2"}, {"t a", "saved", "2 3"}},
		"a script's keyed table": {
			{"t k1", "old", "1"}, {"t k2", "", "2"}, {"t k3", "", "3 out_of_sync"}, {"t k3", "", "4 out_of_sync"}},
		"a script's directory": {
			{"t mon", "old", "1"}, {"t tue", "empty", "2"}, {"t wed", "empty", "3 out_of_sync"}, {"t $wed", "", "4"}, {"t $thu", "", "5"}},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJob(t)
			rows := 0
			before := ""
			for n, s := range steps {
				if !strings.Contains(s.how, "idle") {
					rows++
				}
				if got := j.perform(n+1, rows, s, before); got != s.want {
					t.Fatalf("run %d, %q %s: got %q, want %q", n+1, s.version, s.how, got, s.want)
				}
				before = s.version
			}
		})
	}
}

func TestStoredVersion(t *testing.T) {
	j := newJob(t)
	changes := func(after string) (out []string) {
		stored, found, err := StoredVersion(t.Context(), j.list.Blobs, "job", "")
		j.check(err)
		for _, c := range change.Compare(stored, versionOf(after)) {
			out = append(out, fmt.Sprint(found, " ", c.Table, " ", c.Kind))
		}
		return out
	}
	for n, c := range []struct {
		step
		want []string
	}{
		{step{version: "t a|u b", how: "old"}, []string{"false t added", "false u added"}},
		{step{version: "t a|u b"}, []string{"true t unchanged", "true u unchanged"}},
		{step{version: "t a:x"}, []string{"true t out_of_sync", "true u added"}},
	} {
		j.perform(n+1, n+1, c.step, "")
		if got := changes("t a|u b"); !slices.Equal(got, c.want) {
			t.Errorf("after %v: got %q, want %q", c.step, got, c.want)
		}
	}
}

func TestAForecastSaysWhichTablesKeepTheirState(t *testing.T) {
	for _, c := range []struct {
		runs        []step
		after, want string
	}{
		{[]step{{version: "t a"}}, "t b", "[]"},
		{[]step{{version: "t a"}}, "u b|t a", "[{2 t false false}]"},
		{[]step{{version: "t a"}, {version: "t b"}}, "t a", "[{1 t false false}]"},
		{[]step{{version: "t a"}, {version: "t k"}}, "t k a", "[{1 t true false}]"},
		{[]step{{version: "t a1", how: "old"}}, "t a2", "[{1 t false true}]"},
	} {
		t.Run(c.after, func(t *testing.T) {
			j := newJob(t)
			f := Forecast{Name: "job", After: versionOf(c.after), Saved: true}
			for n, s := range c.runs {
				j.perform(n+1, n+1, s, "")
				f.Before = versionOf(s.version)
			}
			got, err := f.Continued(t.Context(), j.list.Blobs)
			if err != nil || fmt.Sprint(got) != c.want {
				t.Errorf("%v, then %q: got %v, %v; want %s", c.runs, c.after, got, err, c.want)
			}
		})
	}
}

// A pipeline that ends first merges the parts, which the others have yet to read.
func TestMergingHidesNothingFromOtherPipelines(t *testing.T) {
	j := newJob(t)
	for n := 1; n <= maxParts; n++ {
		want := fmt.Sprint(n, " | ", n)
		if got := j.perform(n, n, step{version: "t a|u b"}, ""); got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}
