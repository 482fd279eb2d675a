package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
)

// set is a bulk.Set in an index of its own, with an empty document for each member.
type set struct {
	*client
	name string
}

func (s set) Create(ctx context.Context) error {
	return s.call(ctx, "PUT", indexPath(s.name), nil, nil)
}

func (s set) Add(ctx context.Context, members []string) error {
	changes := make([]bulk.Change, len(members))
	for i, member := range members {
		changes[i].Data = fmt.Appendf(nil, `{"index":{"_index":%q,"_id":%q}}`+"\n{}\n", s.name, member)
	}
	err := s.bulk(ctx, changes)
	for i := range changes {
		err = cmp.Or(err, changes[i].Err)
	}
	return err
}

// Has gets the documents by ID, which needs no refresh.
func (s set) Has(ctx context.Context, members []string) ([]bool, error) {
	var result struct {
		Docs []struct {
			Found *bool
			Error struct{ Type, Reason string }
		}
	}
	found := make([]bool, len(members))
	err := s.call(ctx, "POST", indexPath(s.name)+"/_mget?_source=false", object{"ids": members}, &result)
	if status := endpoint.Status(err); status == http.StatusNotFound || status == http.StatusForbidden {
		return found, nil
	}
	if err != nil || len(result.Docs) != len(members) {
		return nil, cmp.Or(err, fmt.Errorf("the response has %d results for %d documents", len(result.Docs), len(members)))
	}
	for i, doc := range result.Docs {
		switch {
		case doc.Found != nil:
			found[i] = *doc.Found
		case doc.Error.Type != "index_not_found_exception" && doc.Error.Type != "security_exception":
			return nil, advice.Errorf("read index %s: %s: %s", advice.Plain(s.name), advice.Plain(doc.Error.Type),
				advice.Server(doc.Error.Reason))
		}
	}
	return found, nil
}

func (s set) Drop(ctx context.Context) error {
	if err := s.call(ctx, "DELETE", indexPath(s.name), nil, nil); endpoint.Status(err) != http.StatusNotFound {
		return err
	}
	return nil
}
