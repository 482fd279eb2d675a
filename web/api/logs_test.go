package api

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"testing"
)

// logNode answers searches in a log that it holds in memory: entry i is at position i+1.
type logNode struct {
	id    string
	times []int64
}

func (n *logNode) read(s LogSearch) LogPart {
	p := LogPart{NodeID: n.id, Node: n.id}
	at := int(s.From[n.id])
	if s.Back {
		if at == 0 {
			at = len(n.times) + 1
		}
		from := max(1, at-s.Limit)
		p.Begin = int64(from)
		p.End = int64(at)
		p.More = from > 1
	} else {
		to := min(len(n.times)+1, max(at, 1)+s.Limit)
		p.Begin = int64(max(at, 1))
		p.End = int64(to)
		p.More = to <= len(n.times)
	}
	p.First = p.Begin == 1
	for i := p.Begin; i < p.End; i++ {
		p.Entries = append(p.Entries, LogEntry{LogLine: LogLine{AtMS: n.times[i-1]}, Begin: i, End: i + 1})
	}
	return p
}

// TestLogsOfAllNodesAreMergedByTime: in both directions and with pages of any size, every line appears once and in order.
func TestLogsOfAllNodesAreMergedByTime(t *testing.T) {
	t.Parallel()
	nodes := []*logNode{{id: "a", times: []int64{1, 2, 3, 4, 5, 6, 7, 8, 9}}, {id: "b", times: []int64{3, 30, 31, 40}}, {id: "c"}}
	want := []int64{1, 2, 3, 3, 4, 5, 6, 7, 8, 9, 30, 31, 40}
	for limit := 1; limit < 20; limit++ {
		for _, back := range []bool{false, true} {
			var got []int64
			s := LogSearch{Limit: limit, Back: back}
			for range 100 {
				var parts []LogPart
				for _, n := range nodes {
					parts = append(parts, n.read(s))
				}
				l := mergeLogs(parts, s)
				var page []int64
				for _, line := range l.Lines {
					page = append(page, line.AtMS)
				}
				next := l.Next
				if back {
					got, next = append(page, got...), l.Previous
				} else {
					got = append(got, page...)
				}
				if (back && next == "") || (!back && !l.More) {
					break
				}
				var at logPlace
				if plain, err := base64.RawURLEncoding.DecodeString(next); err != nil || json.Unmarshal(plain, &at) != nil || at.Back != back {
					t.Fatalf("cursor %q: %v", next, err)
				}
				s.From = at.From
			}
			if !slices.Equal(got, want) {
				t.Errorf("pages of %d, backwards %t: %v", limit, back, got)
			}
		}
	}
}

func TestSearchInLogs(t *testing.T) {
	t.Parallel()
	for q, want := range map[string]string{"": "", "a.b": `(?i)a\.b`, "/a.b/": "a.b", "/": "(?i)/", "/a": "(?i)/a"} {
		if got, err := patternOf(q); got != want || err != nil {
			t.Errorf("%s: %q, %v", q, got, err)
		}
	}
	if _, err := patternOf("/(/"); err == nil {
		t.Error("an invalid expression is accepted")
	}
}
