package table

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
)

func TestASpilledJoinKeepsTheLastChangeOfEachKey(t *testing.T) {
	const changes, keys = 30_000, 20_000
	for _, limit := range []int64{changes, 7000} {
		r := rand.New(rand.NewPCG(1, 2))
		got := map[address]bool{}
		want := map[address]bool{}
		last := map[uint64]address{}
		j := &join{superseded: func(row address) { got[row] = true }, stored: func(row address, changed bool) { got[row] = changed }}
		err := j.open(changes, limit)
		for i := range address(changes) {
			key, row := r.Uint64N(keys), address(NoRow)
			if i%5 > 0 {
				row, want[keys+i] = keys+i, true
			}
			last[key] = row
			j.add(datafile.Key{key}, row, true)
		}
		for key := range uint64(keys) {
			row, changed := last[key]
			want[address(key)] = changed
			if changed {
				delete(want, row)
			}
			j.add(datafile.Key{key}, address(key), false)
		}
		if err = cmp.Or(err, j.finish(t.Context())); err != nil || !maps.Equal(got, want) || (j.size > 0) != (limit < changes) {
			t.Errorf("limit %d: %d results, want %d; %d bytes spilled; %v", limit, len(got), len(want), j.size, err)
		}
		j.close()
	}
}

func TestCompactionKeepsFewFilesAndRewritesLittle(t *testing.T) {
	const commits, size, target = 5000, 100 << 10, 128 << 20
	var files []*datafile.File
	rewritten, most := int64(0), 0
	for range commits {
		files = append(files, &datafile.File{Format: ice.ParquetFile, Size: size, Rows: 1})
		for _, group := range planCompaction(files, func(*datafile.File) int64 { return 0 }, target) {
			merged := &datafile.File{Format: ice.ParquetFile, Size: count(group)["files-size"], Rows: 1}
			files = append(slices.DeleteFunc(files, func(f *datafile.File) bool { return slices.Contains(group, f) }), merged)
			rewritten += merged.Size
		}
		most = max(most, len(files))
	}
	if times := rewritten / (commits * size); most > 20 || times > 8 {
		t.Errorf("up to %d files, and each byte was rewritten %d times", most, times)
	}
}

func TestExpiryFollowsTheRetention(t *testing.T) {
	const day = 24 * 60 * 60 * 1000
	var snapshots []string
	for i := 1; i <= 8; i++ {
		snapshots = append(snapshots, fmt.Sprintf(`{"snapshot-id":%d,"parent-snapshot-id":%d,"timestamp-ms":%d}`, i, i-1, i*day))
	}
	for _, c := range []struct{ properties, refs, want string }{
		{"", "", "123"},
		{`"gc.enabled":"false"`, "", ""},
		{`"history.expire.min-snapshots-to-keep":"7"`, "", "1"},
		{`"history.expire.max-snapshot-age-ms":"1"`, `"t":{"type":"tag","snapshot-id":2}`, "134567"},
		{`"history.expire.max-snapshot-age-ms":"30d"`, "", ""},
		{"", `"b":{"type":"branch","snapshot-id":3,"max-snapshot-age-ms":604800000}`, "1"},
	} {
		m, err := catalog.Parse(fmt.Appendf(nil, `{"format-version":1,"location":"l","schema":{"type":"struct","fields":[]},"partition-spec":[],
"current-snapshot-id":8,"properties":{%s},"refs":{%s},"snapshots":[%s]}`, c.properties, c.refs, strings.Join(snapshots, ",")))
		if err != nil {
			t.Fatal(err)
		}
		expired, _ := planExpiry(m, catalog.MainBranch, 0, time.UnixMilli(9*day))
		got := ""
		for _, s := range expired {
			got += fmt.Sprint(s.ID)
		}
		if got != c.want {
			t.Errorf("%v: expired %q", c, got)
		}
	}
}

func TestTheLimitExpiresOnlyWhatNothingElseKeeps(t *testing.T) {
	snapshots := []string{`{"snapshot-id":99,"parent-snapshot-id":2,"timestamp-ms":2}`} // staged by another writer
	for i := 1; i <= 40; i++ {
		snapshots = append(snapshots, fmt.Sprintf(`{"snapshot-id":%d,"parent-snapshot-id":%d,"timestamp-ms":%d}`, i, i-1, i))
	}
	for _, c := range []struct {
		limit                  int
		properties, refs, want string
	}{
		{0, "", "", ""},
		{21, "", "", ""}, // too few for a round
		{10, "", "", "30 from 1 to 30"},
		{10, `"gc.enabled":"false"`, "", ""},
		{10, `"history.expire.min-snapshots-to-keep":"15"`, "", "25 from 1 to 25"},
		{10, "", `"t":{"type":"tag","snapshot-id":30}`, "29 from 1 to 29"},
		{10, "", `"b":{"type":"branch","snapshot-id":5}`, "25 from 6 to 30"},
	} {
		m, err := catalog.Parse(fmt.Appendf(nil, `{"format-version":1,"location":"l","schema":{"type":"struct","fields":[]},"partition-spec":[],
"current-snapshot-id":40,"properties":{%s},"refs":{%s},"snapshots":[%s]}`, c.properties, c.refs, strings.Join(snapshots, ",")))
		if err != nil {
			t.Fatal(err)
		}
		expired, err := planExpiry(m, catalog.MainBranch, c.limit, time.UnixMilli(50))
		got := ""
		if n := len(expired); n > 0 {
			got = fmt.Sprintf("%d from %d to %d", n, expired[0].ID, expired[n-1].ID)
		}
		if got != c.want || err != nil {
			t.Errorf("%v: expired %q, error %v", c, got, err)
		}
	}
}
