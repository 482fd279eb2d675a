package mongodbcdc

import (
	"context"
	"errors"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

var _ cdc.TransactionLister = (*database)(nil)

// UncommittedWrites implements cdc.TransactionLister. The server does not say which collections a transaction has changed, so it waits
// a moment for all that are open, after which the change stream has their writes.
func (db *database) UncommittedWrites(ctx context.Context, _ []*record.Schema) ([]string, error) {
	began := time.Now()
	policy := retry.Policy{First: 100 * time.Millisecond, Max: 100 * time.Millisecond, Within: 2 * time.Second}
	return nil, policy.While(ctx, func() (isOpen bool, _ error) {
		var client string
		err := db.server.Do(ctx, func(c mongodb.Client) (err error) {
			client, isOpen, err = olderTransaction(ctx, c, time.Since(began))
			return err
		})
		if err != nil || !isOpen {
			return false, err
		}
		return true, advice.AboutSetup(advice.Errorf("client %s has an open transaction, whose changes the copy would lack; "+
			"commit it or abort it", advice.Plain(client)))
	})
}

// olderTransaction returns the client of a transaction that has been open for some time. It finds none if the server refuses to list
// them, as it does for a user without the privilege inprog.
func olderTransaction(ctx context.Context, c mongodb.Client, age time.Duration) (client string, found bool, _ error) {
	var open []struct {
		Client string `bson:"client"`
	}
	cursor, err := c.Database("admin").Aggregate(ctx, []bson.M{
		{"$currentOp": bson.M{"allUsers": true, "idleSessions": true}},
		{"$match": bson.M{"transaction.timeOpenMicros": bson.M{"$gte": age.Microseconds()}}},
		{"$limit": 1},
	})
	if _, isRefused := errors.AsType[mongo.CommandError](err); isRefused && !mongo.IsNetworkError(err) {
		return "", false, nil
	}
	if err != nil {
		return "", false, err
	}
	if err := cursor.All(ctx, &open); err != nil || len(open) == 0 {
		return "", false, err
	}
	return open[0].Client, true, nil
}
