package kafka

import (
	"testing"

	"seikan/engine/record"
)

func TestOnlyAChosenPartOfATopicHasOlderVersions(t *testing.T) {
	t.Parallel()
	schema := &record.Schema{Path: record.TablePath{Table: "t"}}
	for _, c := range []struct {
		start start
		want  bool
	}{
		{start{mode: atTimestamp, until: 1}, true},
		{start{mode: earliest}, true},
		{start{mode: atTimestamp}, false},
		{start{mode: groupOffsets}, false},
	} {
		s := &source{tables: []*table{{schema: schema, start: c.start}}}
		if got, err := s.MayHaveVersions(t.Context(), "t", nil); got != c.want || err != nil {
			t.Errorf("%+v: got %v, %v", c.start, got, err)
		}
	}
}
