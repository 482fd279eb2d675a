package migrate

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
)

// beganEmpty is in the record from when a copy finds the target empty until it has created all objects.
var beganEmpty = schema.Creation{Kind: "empty database"}

// The kinds of a Creation that begin with these or schema.CreatedEarly are of objects that a later run has to attend to.
// Triggers are recorded under their own kind.
const (
	lastingObject   = "lasting "   // a repeated copy suspends, refreshes or extends it
	suspendedObject = "suspended " // a repeated copy has removed it, and brings it back at its end
	ownedObject     = "owned "     // it is suspended, and had the owner of the source
)

var objectRecord = lazyregexp.New("^(" + schema.CreatedEarly + "|" + lastingObject + "|" + suspendedObject + ")")

// objectCopy creates the objects of a source in a target.
type objectCopy struct {
	objectPolicy
	migration *migration
	defined   *schema.Definitions
	d         dialect.Dialect // of the target
	conn      *sql.Conn
	report    report.Reporter

	created *schema.Created
	creates bool // otherwise, it only attends to the objects of earlier copies
	reviews bool // it lists the objects that the target lacks, even if it does not create them
	native  bool
	objects []*plannedObject

	suspended map[objectID]bool // by an earlier step or run
	removed   []*plannedObject  // by suspend
}

// objectUse says why the objects are read.
type objectUse uint8

const (
	beforeLoad objectUse = iota // beganEmpty may be recorded
	afterLoad                   // beganEmpty may be removed
	toCompare                   // nothing is written
)

// openObjects reads the objects of both databases. It returns nil if the job has nothing to do with them.
func (m *migration) openObjects(ctx context.Context, conn *sql.Conn, to report.Reporter, use objectUse) (*objectCopy, error) {
	begins := use == beforeLoad
	if m.options.Source == nil || len(m.defined.Targets()) == 0 || m.onlyTables.Load() {
		return nil, nil
	}
	first := m.defined.Targets()[0]
	c := &objectCopy{migration: m, defined: m.defined, d: first.Dialect, conn: conn, report: to, native: m.defined.Native(first)}
	sourceDefines := m.options.Source.Dialect().Abilities().Native != nil
	if !sourceDefines || c.d.Abilities().Native == nil {
		return nil, nil
	}
	c.privileges = m.options.Privileges && c.native
	var err error
	if c.created, err = schema.ReadCreated(ctx, conn, c.d); err != nil {
		return nil, err
	}
	attends := len(c.created.Matching(func(e schema.Creation) bool { return objectRecord.MatchString(e.Kind) })) > 0
	if m.options.Scope == schema.NoObjects && !c.privileges && !attends && use != toCompare {
		return nil, nil
	}
	err = c.readSource(ctx)
	mustMark := begins && m.defined.Follows() && !c.created.Has(beganEmpty) // the source may get objects until the cutover
	if err == nil && !attends && !c.privileges && !mustMark && !slices.ContainsFunc(c.objects, c.matters) {
		if use == afterLoad && c.created.Has(beganEmpty) {
			return nil, m.cutover.forget(ctx, conn, c.d, beganEmpty)
		}
		m.onlyTables.Store(!m.defined.Follows() && !c.created.Has(beganEmpty))
		return nil, nil
	}
	if err == nil {
		err = c.readTables(ctx)
	}
	if retry.IsPermanent(err) { // the tables can be copied
		unread := schema.Omitted("the objects besides tables: the catalog cannot be read")
		unread.Example = err.Error()
		to(unread)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	empty := begins && m.options.Scope == schema.ObjectsIfEmpty && c.targetIsEmpty()
	continues := c.created.Has(beganEmpty) && slices.ContainsFunc(c.tables, func(t objectTable) bool { return t.created })
	c.creates = m.options.Scope == schema.AllObjects || (m.options.Scope == schema.ObjectsIfEmpty && (empty || continues))
	c.reviews = m.options.Scope == schema.ObjectsIfEmpty && !m.defined.Follows() && (attends || c.privileges)
	if empty {
		return c, schema.RecordCreated(ctx, conn, c.d, beganEmpty)
	}
	return c, nil
}

func (c *objectCopy) targetIsEmpty() bool {
	isUsers := func(name string) bool {
		return !dialect.IsOwnTable(name) && !slices.Contains(c.target.Installed, name)
	}
	return !slices.ContainsFunc(c.others, isUsers)
}

// matters reports whether an object is more than a table, or a part of one, that only the source's user has access to.
func (c *objectCopy) matters(o *plannedObject) bool {
	ownedByOther := o.Access.SetOwner != "" && o.Access.Owner != c.source.User.Name
	return o.creatable() || o.Omit != "" || o.Access.Grants != nil || ownedByOther
}

// readSource reads the objects of the source, and restates them for the target.
func (c *objectCopy) readSource(ctx context.Context) error {
	from := c.migration.options.Source
	paths := from.StoredPaths()
	err := from.WithConnection(ctx, func(conn *sql.Conn) (err error) {
		c.source, err = from.Dialect().Abilities().Native.Objects(ctx, conn, paths)
		return err
	})
	if err != nil {
		return err
	}
	views := newViewTranslator(c.defined, c.source.All, paths)
	for _, o := range c.source.All {
		if o.WithTable && c.defined.Follows() { // the comparison at the cutover would miss it
			continue
		}
		planned := &plannedObject{DatabaseObject: o, source: idOf(&o)}
		planned.Entry = cmp.Or(o.Entry, o.About())
		if !c.native {
			if o.Query == "" {
				continue
			}
			planned.DatabaseObject = views.object(planned.DatabaseObject)
			planned.RunsAs = nil // it gets no grants
			planned.Schemas = nil
		}
		c.objects = append(c.objects, planned)
	}
	return nil
}

// readTables reads the catalog of the target, and relates its tables to those of the source.
func (c *objectCopy) readTables(ctx context.Context) error {
	if err := c.readTarget(ctx); err != nil {
		return err
	}
	paths := c.migration.options.Source.StoredPaths()
	err := dialect.Texts(ctx, c.conn, c.d, c.d.Tables(), nil, func(row []string) { c.others = append(c.others, row[0]) })
	if err != nil {
		return err
	}
	for i, t := range c.defined.Targets() {
		moved := (t.Path.Schema != "" && t.Path.Schema != cmp.Or(paths[i].Schema, c.target.Schema)) ||
			(t.Path.Database != "" && t.Path.Database != c.target.Database)
		c.tables = append(c.tables, objectTable{
			name:    paths[i].Table,
			renamed: c.native && (moved || t.Path.Table != paths[i].Table),
			created: c.created.HasTable(t.Path),
			changed: c.defined.DerivedColumns(i),
		})
	}
	return nil
}

// readTarget finds out which of the objects exist.
func (c *objectCopy) readTarget(ctx context.Context) (err error) {
	if c.target, err = c.d.Abilities().Native.Objects(ctx, c.conn, schema.PathsOf(c.defined.Targets())); err != nil {
		return err
	}
	existing := map[objectID]*dialect.DatabaseObject{}
	for i := range c.target.All {
		if c.target.All[i].Omit != dialect.Hidden {
			existing[idOf(&c.target.All[i])] = &c.target.All[i]
		}
	}
	for _, o := range c.objects {
		o.existing = existing[idOf(&o.DatabaseObject)]
	}
	return nil
}

// plan decides what becomes of each object.
func (c *objectCopy) plan() {
	c.suspended = map[objectID]bool{}
	for _, o := range c.objects {
		c.suspended[o.source] = c.recorded(suspendedObject, o)
	}
	for _, o := range c.objects {
		o.owned = c.keepsOwner(o) || (c.suspended[o.source] && c.recorded(ownedObject, o))
		c.decide(o)
		if o.creatable() && !o.WithTable && o.Omit == "" && !o.present() && !c.wants(o) {
			o.Omit = "the target was not empty"
			o.Remedy = "copy again with --all-objects"
		}
	}
	omitDependents(c.objects)
}

// wants reports whether this copy is responsible for an object.
func (c *objectCopy) wants(o *plannedObject) bool {
	returns := c.suspended[o.source] || (o.Detail && o.needed(c.suspended) != "")
	return (c.creates && !o.WithTable) || returns || c.refreshes(o)
}

// lists reports whether this copy reports an object that the target lacks.
func (c *objectCopy) lists(o *plannedObject) bool { return c.wants(o) || (c.reviews && !o.WithTable) }

func (c *objectCopy) refreshes(o *plannedObject) bool {
	return o.Refreshed && c.migration.options.Scope != schema.NoObjects && c.recorded(lastingObject, o)
}

// creation returns the entry of an object in the record. prefix begins its kind.
func (c *objectCopy) creation(prefix string, o *dialect.DatabaseObject) schema.Creation {
	entry := schema.Creation{Kind: prefix + string(o.Kind), Name: o.Name}
	if o.Table != dialect.Outside {
		entry.Table = c.d.Table(c.defined.Targets()[o.Table].Path)
	}
	return entry
}

func (c *objectCopy) recorded(prefix string, o *plannedObject) bool {
	return c.created.Has(c.creation(prefix, &o.DatabaseObject))
}

// prepareObjects creates the objects that new tables need, and readies those of an earlier copy for the load. missing
// has the tables that do not exist.
func (m *migration) prepareObjects(ctx context.Context, conn *sql.Conn, missing []*schema.Table, to report.Reporter) error {
	if len(missing) > 0 {
		m.warnOfHiddenTriggers(ctx)
	}
	c, err := m.openObjects(ctx, conn, to, beforeLoad)
	if c == nil || err != nil {
		return err
	}
	for _, t := range missing {
		if i, stored := m.defined.Position(t); stored {
			c.tables[i].created = true
		}
	}
	c.plan()
	if err := c.createEarly(ctx); err != nil {
		return err
	}
	if err := c.suspend(ctx); err != nil {
		return err
	}
	return c.preparePartitions(ctx)
}

// resumeObjects does what precedes the indexes and constraints of loaded tables. The result may be nil.
func (m *migration) resumeObjects(ctx context.Context, conn *sql.Conn, to report.Reporter) (*objectCopy, error) {
	c, err := m.openObjects(ctx, conn, to, afterLoad)
	if c == nil || err != nil {
		return nil, err
	}
	c.plan()
	c.takeOverEntries()
	if err := c.updateEarly(ctx); err != nil {
		return nil, err
	}
	if err := c.createEarly(ctx); err != nil {
		return nil, err
	}
	return c, c.completePartitions(ctx)
}

// takeOverEntries notes the entries of LeftOut that exist, or that finish creates or lists.
func (c *objectCopy) takeOverEntries() {
	entries := map[schema.LeftOutEntry]bool{}
	for _, o := range c.objects {
		if !o.WithTable && (c.lists(o) || o.present()) {
			entries[schema.LeftOutEntry{Table: o.Table, About: o.Entry}] = true
		}
	}
	c.defined.TakeOver(entries)
}

// finish creates the objects that follow the indexes and constraints, and reports those that the target lacks. c may be nil.
func (c *objectCopy) finish(ctx context.Context) error {
	if c == nil {
		return nil
	}
	unsettled := func(o *plannedObject) bool { return c.pending(o) || o.differs() || (c.reviews && o.lacking()) }
	if slices.ContainsFunc(c.objects, unsettled) { // the tables may have brought some along
		if err := c.readTarget(ctx); err != nil {
			return err
		}
	}
	if c.creates {
		if err := c.dropObsolete(ctx); err != nil {
			return err
		}
	}
	for _, phase := range []dialect.Phase{dialect.AfterTables, dialect.Last, dialect.Contents} {
		if phase == dialect.Contents {
			if err := c.copyAccess(ctx); err != nil {
				return err
			}
		}
		if _, err := c.create(ctx, phase); err != nil {
			return err
		}
		c.omitRefused()
	}
	c.reportObjects()
	c.reportSuspendedElsewhere()
	if err := c.recordPartsOfTables(ctx); err != nil {
		return err
	}
	return c.forget(ctx)
}

// forget removes the entries that only an unfinished copy needs, and those of refused objects.
func (c *objectCopy) forget(ctx context.Context) error {
	var done []schema.Creation
	if c.creates {
		done = append(done, beganEmpty)
	}
	for _, o := range c.objects {
		if c.suspended[o.source] && o.present() {
			done = append(done, c.suspension(o)...)
		}
		if o.refusal != "" && !o.Refreshed { // if a user creates it instead, no later copy may remove it
			done = append(done, c.entries(o)...)
		}
	}
	if done == nil {
		return nil
	}
	entries, err := schema.CreatedEntries(ctx, c.conn, c.d)
	if err != nil {
		return err
	}
	for e := range entries {
		if c.creates && objectRecord.FindString(e.Kind) == schema.CreatedEarly {
			done = append(done, e)
		}
	}
	return c.migration.cutover.forget(ctx, c.conn, c.d, done...)
}
