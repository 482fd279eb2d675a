package postgrescdc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/relational"
	_ "seikan/engine/connector/jdbc" // registers the connector whose connection options the source has
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/sshclient"
	"seikan/engine/record"
)

// open checks the connection options. It does not connect.
func open(job plugin.Job, opts *option.Values) (*jdbcsource.Connection, jdbcsource.CaptureOptions, error) {
	o := relational.CaptureOptions(opts, nil)
	var err error
	if o.Tunnel, err = sshclient.ParseTunnel(opts, job.Guard); err != nil {
		return nil, o, err
	}
	c, err := jdbcsource.CaptureConnection(job, o)
	if err != nil {
		return nil, o, opts.Problem("base-url", "jdbc:postgresql://host:5432/database", "%v", err)
	}
	return c, o, nil
}

func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	c, _, err := open(job, opts)
	if err != nil {
		return plugin.Connection{}, err
	}
	return c.Probe(ctx, "table-names", search)
}

// newDatabase returns the database and the slot that the options name. It does not connect.
func newDatabase(job plugin.Job, opts *option.Values) (*database, jdbcsource.CaptureOptions, error) {
	c, o, err := open(job, opts)
	if err != nil {
		return nil, o, err
	}
	if names := opts.List("database-names"); len(names) > 0 && !slices.Equal(names, []string{c.Target.Database}) {
		if len(names) > 1 {
			return nil, o, opts.Problem("database-names", "one database", "a job reads the log of one database; use a job for each of %s", strings.Join(names, ", "))
		}
		o.URL = otherDatabase(o.URL, names[0])
		if c, err = jdbcsource.CaptureConnection(job, o); err != nil {
			return nil, o, opts.Problem("database-names", "", "%v", err)
		}
	}
	db := &database{conn: c, job: job.ID, user: o.User, mirror: job.Mirror, slot: opts.String("slot.name"), log: job.Log, keepsSlotContent: opts.String("startup.mode") == earliest}
	db.rowLimit = job.RowLimit
	db.selection = selection{opts.String("table-pattern"), opts.String("table-exclude-pattern"), opts.List("schema-name")}
	db.publication = publication{name: db.slot, own: true}
	db.needsSlot = opts.String("startup.mode") == committed
	isHandedOver := job.Pipeline > 0 && job.Pipeline <= len(job.HandedOver)
	if isHandedOver || db.needsSlot { // both stay SeaTunnel's
		db.publication = publication{name: debeziumPublication}
		db.keepsSlotContent = true
	}
	if d := opts.Object("debezium"); d != nil {
		if name := d.String("publication.name"); name != "" {
			db.publication.name = name
		}
		db.publication.own = db.publication.own && d.String("publication.autocreate.mode") != disabled
	}
	db.publication.exclusive = db.publication.own && db.publication.name == db.slot && db.hasGeneratedSlot()
	return db, o, nil
}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	if err := cdc.CheckStartupMode(ctx, job, opts, committed, cdc.SnapshotOnly); err != nil {
		return nil, err
	}
	if cdc.IsSnapshotOnly(opts) {
		return newSnapshot(ctx, job, opts)
	}
	config, err := newConfig(ctx, job, opts)
	if err != nil {
		return nil, err
	}
	return cdc.NewSource(*config), nil
}

// newSnapshot returns the source for cdc.SnapshotOnly. Without a log, generated columns need not be left out.
func newSnapshot(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	db, o, err := newDatabase(job, opts)
	if err != nil {
		return nil, err
	}
	o.Unlogged = reading{
		generated: !opts.Given(generatedColumns) || opts.String(generatedColumns) == copyGenerated,
		except:    opts.List(withoutGenerated),
	}.skipsGenerated
	list := func(ctx context.Context) ([]cdc.CapturedTable, error) { return db.chooseTables(ctx, opts) }
	return relational.NewSnapshot(ctx, job, opts, db.conn, o, list)
}

// newConfig chooses the tables of a job and checks that it can follow them.
func newConfig(ctx context.Context, job plugin.Job, opts *option.Values) (*cdc.Config, error) {
	db, o, err := newDatabase(job, opts)
	if err != nil {
		return nil, err
	}
	c := db.conn
	if job.Reserve != nil && !job.Reserve(fmt.Sprint("replication slot ", db.slot, " of ", c.Tunnel.Qualify(fmt.Sprint(c.Target.Hosts)))) {
		p := opts.Problem("slot.name", "", "another source of the job has slot %s, too", db.slot)
		p.Help = "give each source its own slot.name, or list all tables in one source"
		return nil, p
	}
	defer c.LogLockWaits(ctx, job.Log)()
	if err := db.identify(ctx, job); err != nil {
		return nil, err
	}
	if o.TargetSystem, err = cdc.TargetSystem(ctx, job, opts); err != nil {
		return nil, err
	}
	o.Begin = db.Begin
	db.followsKeyless = cdc.FollowsKeyless(job, opts)
	o.KeyIndex = db.keyColumns
	if db.reading, err = readingOf(ctx, job, opts); err != nil {
		return nil, err
	}
	if db.reading.whole && job.NativeTypes && !cdc.WritesRecords(opts) {
		db.reading.widen = c.Widening(job)
	}
	o.Widen = db.reading.widen
	o.Unlogged = db.reading.skipsGenerated
	o.OwnRows = job.Mirror
	capture, pattern, err := relational.NewCapture(ctx, job, opts, c, o, cdc.Catalog{
		List: func(ctx context.Context) ([]cdc.CapturedTable, error) { return db.chooseTables(ctx, opts) },
		Inspect: func(ctx context.Context, tables []*record.Schema) error {
			entries, err := db.entries(ctx, tables)
			if err != nil {
				return err
			}
			return (&inspection{db: db, Findings: cdc.ProbeFindings(job, opts)}).tables(ctx, tables, entries)
		},
	})
	if err != nil {
		return nil, err
	}
	tables := capture.Tables()
	entries, err := db.entries(ctx, tables)
	if err != nil {
		return nil, err
	}
	for i, t := range tables {
		t.Options = definition{t, factsOf(t, entries[i]), db.reading}.stored().Options
	}
	inspected := &inspection{db: db, Findings: cdc.FindingsOf(job, opts)}
	if job.Started { // its report has only what its own plan knows
		for n, t := range tables {
			if entries[n] != nil { // otherwise the log says what has become of the table
				inspected.differences(t, entries[n])
			}
		}
	} else if err := inspected.all(ctx, tables, entries); err != nil {
		return nil, err
	}
	config := cdc.Config{Database: db, Capture: capture, Mirror: job.Mirror, Options: opts, Pattern: pattern, Release: db.release, Retained: db.retained()}
	if err := config.ChoosePolicy(job, ""); err != nil {
		return nil, err
	}
	if config.Spelling, err = cdc.NewSpelling(ctx, job, opts); err != nil {
		return nil, err
	}
	config.Slot = db.slot
	config.Rules = inspected.Rules
	config.FollowsKeyless = db.followsKeyless
	config.Has = job.Has
	config.Handed = job.HandedPosition()
	config.CancelDropsLog = !db.borrowsSlot()
	config.Identify = identify
	config.IdentifyColumns = identifyColumns
	switch opts.String("startup.mode") {
	case earliest, committed:
		config.StartIsFixed = true // the job borrows the slot, so a cancel leaves it
		config.StartIsConfirmed = true
		config.Start = func(_ context.Context, prepared cdc.Offset) (cdc.Offset, error) { return prepared, nil }
	case latest:
		config.StartIsEnd = true
		config.Start = func(ctx context.Context, _ cdc.Offset) (cdc.Offset, error) { return db.End(ctx) }
	}
	return &config, nil
}

// otherDatabase returns a JDBC URL with another database.
func otherDatabase(url, database string) string {
	url, parameters, more := strings.Cut(url, "?")
	if more {
		parameters = "?" + parameters
	}
	hosts := strings.Index(url, "//")
	if hosts < 0 { // jdbc:postgresql:database
		return url[:strings.LastIndexByte(url, ':')+1] + database + parameters
	}
	if end := strings.IndexByte(url[hosts+2:], '/'); end >= 0 {
		url = url[:hosts+2+end]
	}
	return url + "/" + database + parameters
}

// chooseTables returns the tables of the job.
func (db *database) chooseTables(ctx context.Context, opts *option.Values) ([]cdc.CapturedTable, error) {
	schemas := opts.List("schema-name")
	full := func(p record.TablePath) record.TablePath {
		if p.Database == "" {
			p.Database = db.conn.Target.Database
		}
		if p.Schema == "" {
			p.Schema = "public"
			if len(schemas) > 0 {
				p.Schema = schemas[0]
			}
		}
		return p
	}
	tables, err := relational.ChooseTables(ctx, db.conn, opts, full, true)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		if len(t.Key) > 0 {
			db.namedKeys.Store(t.Path.String(), true)
		}
		if t.Path.Database != db.conn.Target.Database {
			return nil, opts.Problem("table-names", "", "table %s is not in database %s, which base-url and database-names select", t.Path, db.conn.Target.Database)
		}
	}
	if opts.Given("table-pattern") && len(schemas) > 0 {
		tables = slices.DeleteFunc(tables, func(t cdc.CapturedTable) bool { return !slices.Contains(schemas, t.Path.Schema) })
	}
	return tables, nil
}
