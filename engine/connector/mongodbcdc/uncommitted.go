package mongodbcdc

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

var _ cdc.TransactionLister = (*database)(nil)

// transactionPatience is how long a cutover waits for open transactions.
const transactionPatience = 2 * time.Second

var uncheckedTransactions = cdc.Unchecked("the user may not list open transactions, so the cutover has not seen their changes",
	"before you switch, end the sessions of your application, and run seikan verify; with the role clusterMonitor, a cutover sees them")

// UncommittedWrites implements cdc.TransactionLister. The server does not say which collections a transaction has changed, so it waits
// a moment for all that are open, after which the change stream has their writes.
func (db *database) UncommittedWrites(ctx context.Context, tables []*record.Schema, to report.Reporter) ([]string, error) {
	err := db.awaitListed(ctx)
	if errors.Is(err, errRefused) {
		err = db.awaitLocks(ctx, tables)
	}
	if errors.Is(err, errRefused) {
		to(uncheckedTransactions)
		return nil, nil
	}
	return nil, err
}

// errRefused indicates that the user lacks the privilege for a command, or the server lacks the command.
var errRefused = errors.New("the server has refused the command")

func isRefusal(err error) bool {
	_, isAnswer := errors.AsType[mongo.CommandError](err)
	return isAnswer && !mongo.IsNetworkError(err)
}

// awaitListed waits for the transactions that the server lists, which needs the privilege inprog.
func (db *database) awaitListed(ctx context.Context) error {
	began := time.Now()
	policy := retry.Policy{First: 100 * time.Millisecond, Max: 100 * time.Millisecond, Within: transactionPatience}
	return policy.While(ctx, func() (isOpen bool, _ error) {
		var client string
		var isRefused bool
		err := db.server.Do(ctx, func(c mongodb.Client) (err error) {
			client, isOpen, err = olderTransaction(ctx, c, time.Since(began))
			if isRefused = isRefusal(err); isRefused {
				return nil
			}
			return err
		})
		if isRefused {
			return false, errRefused
		}
		if err != nil || !isOpen {
			return false, err
		}
		return true, advice.AboutSetup(advice.Errorf("client %s has an open transaction, whose changes the copy would lack; "+
			"commit it or abort it", advice.Plain(client)))
	})
}

// awaitLocks waits for the transactions in the databases of some collections. The role read allows dbHash, which takes a shared lock
// on a database even if it hashes nothing. Other writers of the database wait with it. A router does not have the command.
func (db *database) awaitLocks(ctx context.Context, tables []*record.Schema) error {
	const maxTimeExpired = 50
	command := bson.D{
		{Key: "dbHash", Value: 1},
		{Key: "collections", Value: []string{rand.Text()}},
		{Key: "maxTimeMS", Value: transactionPatience.Milliseconds()},
	}
	names := map[string]bool{}
	for _, t := range tables {
		names[t.Path.Database] = true
	}
	for name := range names {
		var refusal error
		err := db.server.Do(ctx, func(c mongodb.Client) error {
			err := c.Database(name).RunCommand(ctx, command).Err()
			if isRefusal(err) {
				refusal = err
				return nil
			}
			return err
		})
		switch answer, isRefused := errors.AsType[mongo.CommandError](refusal); {
		case err != nil:
			return err
		case answer.Code == maxTimeExpired:
			return advice.AboutSetup(advice.Errorf("database %s has an open transaction, whose changes the copy would lack; "+
				"commit it or abort it", advice.Plain(name)))
		case isRefused:
			return errRefused
		}
	}
	return nil
}

// olderTransaction returns the client of a transaction that has been open for some time.
func olderTransaction(ctx context.Context, c mongodb.Client, age time.Duration) (client string, found bool, _ error) {
	var open []struct {
		Client string `bson:"client"`
	}
	cursor, err := c.Database("admin").Aggregate(ctx, []bson.M{
		{"$currentOp": bson.M{"allUsers": true, "idleSessions": true}},
		{"$match": bson.M{"transaction.timeOpenMicros": bson.M{"$gte": age.Microseconds()}}},
		{"$limit": 1},
	})
	if err != nil {
		return "", false, err
	}
	if err := cursor.All(ctx, &open); err != nil || len(open) == 0 {
		return "", false, err
	}
	return open[0].Client, true, nil
}
