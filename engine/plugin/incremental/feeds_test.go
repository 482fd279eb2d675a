package incremental

import (
	"context"
	"slices"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
)

// setting is a source that cannot prove its identity, and a table that has rows unless it is emptied. All its feeds read alike.
type setting struct {
	place   string
	vouched bool
	records []feed.Record
	emptied bool
}

func (s *setting) Source(string) Source {
	return Source{
		Witness:   feed.Witness{Place: s.place},
		Origin:    feed.Origin{Location: s.place},
		Vouched:   s.vouched,
		Recognize: func(string, func(string) (string, bool)) feed.Likeness { return feed.None },
	}
}

func (s *setting) Target(string, int) Target {
	return Target{Keeps: true, Conclusive: true, Records: s.records, Alike: s.records}
}

func (s *setting) Write(_ context.Context, serials []Serial) ([]Serial, error) {
	for _, written := range serials {
		s.records = slices.DeleteFunc(s.records, func(r feed.Record) bool { return r.Feed == written.Feed })
		s.records = append(s.records, feed.Record{Feed: written.Feed, Serial: written.Number})
	}
	return nil, nil
}

func (s *setting) Release(context.Context, string, int, []feed.Record) error {
	s.records = nil
	return nil
}

func (s *setting) start(version string) Start {
	start := Start{Version: versionOf(version), Upgraded: true, Prunes: func(string) bool { return false }}
	start.Version.Tables[0].Routes[0].Digests[change.Source] = s.place
	start.ReadEvidence = func(context.Context, string) (Evidence, error) { return s, nil }
	start.Contents = func(string, int) Contents {
		if s.emptied {
			return Empty
		}
		return HasRows
	}
	return start
}

func TestP17ARunIsRefusedBeforeItAppendsRowsAgain(t *testing.T) {
	const unsure, rival = "cannot prove that it is the same", "job 7 has appended the rows of the same source"
	rivals := []feed.Record{{Feed: "other", JobID: "7", Serial: 1}}
	for name, c := range map[string]struct {
		version string
		next    setting // it keeps the records of the first run, unless it has others
		resumed bool
		refusal string
	}{
		"a rival has filled a new target":       {version: "t a@new", next: setting{place: "old", records: rivals}, refusal: rival},
		"a rival has taken over the target":     {version: "t a@old", next: setting{place: "old", records: rivals}, refusal: rival},
		"the rival's rows were deleted":         {version: "t a@old", next: setting{place: "old", records: rivals, emptied: true}},
		"both addresses change":                 {version: "t a@new", next: setting{place: "new"}, refusal: unsure},
		"both change, and the user vouches":     {version: "t a@new", next: setting{place: "new", vouched: true}},
		"a resumed run has another source":      {version: "t a@old", next: setting{place: "new"}, resumed: true, refusal: unsure},
		"it is resumed, and the user vouches":   {version: "t a@old", next: setting{place: "new", vouched: true}, resumed: true},
		"the target has moved with its records": {version: "t a@new", next: setting{place: "old"}},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJob(t)
			before := &setting{place: "old"}
			first := j.run("1", "job")
			j.read(first, before.start("t a@old"), "t", 1, false)
			j.ends(first, state.Finished)

			if c.next.records == nil {
				c.next.records = before.records
			}
			start := c.next.start(c.version)
			start.Resumed = c.resumed
			differences, err := j.run("2", "job").Begin(t.Context(), start)
			if c.refusal == "" && (err != nil || len(differences) > 0) {
				t.Fatalf("got %v and the differences %v", err, differences)
			}
			if c.refusal == "" && len(c.next.records) != 1 {
				t.Fatalf("the target has the records %v", c.next.records)
			}
			if c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)) {
				t.Fatalf("got %v, want %q", err, c.refusal)
			}
		})
	}
}
