package mongodbcdc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb"
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// database is the cdc.Database of a replica set or a sharded cluster.
type database struct {
	job       plugin.Job
	server    *mongodb.Server
	selection mongodb.Selection
	source    *mongodb.Source
	batchSize int32
	expanded  bool // the server reports the creation of a collection
}

var _ cdc.PartialLog = (*database)(nil)

// identify checks that the server has change streams.
func (db *database) identify(ctx context.Context, c mongodb.Client) error {
	const version6 = 17
	var hello struct {
		Set    string `bson:"setName"`
		Router string `bson:"msg"`
		Wire   int    `bson:"maxWireVersion"`
	}
	err := c.Database("admin").RunCommand(ctx, bson.M{"hello": 1}).Decode(&hello)
	db.expanded = hello.Wire >= version6
	if err == nil && hello.Set+hello.Router == "" {
		err = advice.AboutSetup(fmt.Errorf("%s is not a member of a replica set, so it has no change streams; "+
			"start it with --replSet, and run rs.initiate()", db.server.Hosts))
	}
	return err
}

// list returns the collections to follow. Known ones stay after a drop, so that their state shows it.
func (db *database) list(ctx context.Context, c mongodb.Client, known []*record.Schema) ([]mongodb.Collection, error) {
	all, err := db.selection.List(ctx, c)
	all = slices.DeleteFunc(all, func(one mongodb.Collection) bool {
		if one.Derived {
			db.job.Report(report.Difference{Code: report.InputSkipped, Table: one.Path.String(),
				Cause:  "a view or a time series has no change stream, and is not copied",
				Remedy: "copy it with a batch job, and leave it out with " + mongodb.ExcludeOption.Key})
		}
		return one.Derived
	})
	for _, t := range known {
		if db.selection.Has(t.Path) {
			all = append(all, mongodb.Collection{Path: t.Path})
		}
	}
	slices.SortStableFunc(all, func(a, b mongodb.Collection) int { return strings.Compare(a.Path.String(), b.Path.String()) })
	return slices.CompactFunc(all, func(a, b mongodb.Collection) bool { return a.Path == b.Path }), err
}

func (db *database) discover(ctx context.Context) (tables []cdc.CapturedTable, err error) {
	err = db.server.Do(ctx, func(c mongodb.Client) error {
		all, err := db.list(ctx, c, db.source.Tables())
		for _, one := range all {
			tables = append(tables, cdc.CapturedTable{Path: one.Path})
		}
		return err
	})
	return tables, err
}

func (db *database) now(ctx context.Context) (p position, err error) {
	err = db.server.Do(ctx, func(c mongodb.Client) error {
		at, err := mongodb.ClusterTime(ctx, c)
		p = after(at)
		if err == nil && at.IsZero() {
			return errors.New("the server has no cluster time yet")
		}
		return err
	})
	return p, err
}

// Prepare implements cdc.Database. The oplog has all collections, and keeps nothing for a job.
func (db *database) Prepare(ctx context.Context, _ []*record.Schema) (cdc.Offset, error) {
	return db.End(ctx)
}

// End implements cdc.Database.
func (db *database) End(ctx context.Context) (cdc.Offset, error) {
	p, err := db.now(ctx)
	return p.offset(), err
}

// Reached implements cdc.Database.
func (*database) Reached(at, end cdc.Offset) bool {
	a, _ := parsePosition(at) // Open reports an invalid one
	b, _ := parsePosition(end)
	return a.time > b.time || (a.time == b.time && a.complete)
}

// Exact returns false: a cursor sees the changes that are made while it is read.
func (*database) Exact() bool { return false }

// Contains is not called, see Exact.
func (*database) Contains(string) (func(*cdc.Transaction) bool, error) {
	return nil, errors.ErrUnsupported
}

// OldRows implements cdc.PartialLog.
func (*database) OldRows(_ context.Context, tables []*record.Schema) (map[string]plugin.OldRows, error) {
	all := map[string]plugin.OldRows{}
	for _, t := range tables {
		all[t.Table()] = plugin.OldRows{Columns: []string{document.ID}, Help: "a change stream identifies a document only by _id; read that field, and make it the key of the target"}
	}
	return all, nil
}

// OmitUnchanged does nothing, because updates have the whole document.
func (*database) OmitUnchanged([]*record.Schema) {}
