package redis

import (
	"context"
	"errors"
	"strings"

	"github.com/gomodule/redigo/redis"
)

// set is a bulk.Set in one key.
type set struct {
	*server
	key string
}

// Create does nothing, because the first member creates the key.
func (set) Create(context.Context) error { return nil }

func (s set) Add(ctx context.Context, members []string) error {
	return s.at(ctx, s.key, func(c conn) error {
		_, err := c.Do("SADD", redis.Args{s.key}.AddFlat(members)...)
		return err
	})
}

func (s set) Has(ctx context.Context, members []string) ([]bool, error) {
	found := make([]bool, len(members))
	err := s.at(ctx, s.key, func(c conn) error {
		for _, member := range members { // SMISMEMBER needs version 6.2
			if err := c.Send("SISMEMBER", s.key, member); err != nil {
				return err
			}
		}
		replies, err := redis.Values(c.Do(""))
		for i := 0; i < len(replies) && err == nil; i++ {
			found[i], err = redis.Bool(replies[i], nil)
		}
		return err
	})
	if reply, ok := errors.AsType[redis.Error](err); ok && strings.HasPrefix(string(reply), "NOPERM") {
		return make([]bool, len(members)), nil
	}
	return found, err
}

func (s set) Drop(ctx context.Context) error {
	return s.at(ctx, s.key, func(c conn) error {
		_, err := c.Do("UNLINK", s.key)
		return err
	})
}
