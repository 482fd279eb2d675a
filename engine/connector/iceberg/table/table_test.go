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
		expired, _ := planExpiry(m, time.UnixMilli(9*day))
		got := ""
		for _, s := range expired {
			got += fmt.Sprint(s.ID)
		}
		if got != c.want {
			t.Errorf("%v: expired %q", c, got)
		}
	}
}
