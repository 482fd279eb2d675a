package migrate

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

// objectID identifies an object in the source and in the target.
type objectID struct {
	table int
	about string
}

func idOf(o *dialect.DatabaseObject) objectID { return objectID{o.Table, o.About()} }

// plannedObject is an object of the source, with what a copy does about it.
type plannedObject struct {
	dialect.DatabaseObject // for the target; Omit says why it is not created

	source   objectID                // by which other objects need it
	existing *dialect.DatabaseObject // in the target, or nil
	attempts [][]string              // the ways to create it, of which the first that the target takes counts
	made     bool                    // this run has created it
	refusal  string                  // the target's message, which may quote a row
	silent   bool                    // the report has the object that it is a detail of
	owned    bool                    // the target has it with the owner of the source, and can get it so again
}

// creatable reports whether the object is more than the access to something that is created by other means.
func (o *plannedObject) creatable() bool {
	return o.Statements != nil || o.Partitioning != nil || o.Kind == dialect.LargeObjects
}

// present reports whether the target has the object.
func (o *plannedObject) present() bool { return o.made || o.existing != nil }

// lacking reports whether the target is not going to have the object.
func (o *plannedObject) lacking() bool { return o.Omit != "" && !o.present() }

// differs reports whether the target has the object with another definition.
func (o *plannedObject) differs() bool {
	if o.existing == nil || o.made || o.Statements == nil || o.existing.Statements == nil {
		return false
	}
	definition := func(o *dialect.DatabaseObject) string { return cmp.Or(o.Fingerprint, strings.Join(o.Statements, ";")) }
	return definition(&o.DatabaseObject) != definition(o.existing)
}

// objectTable is what objects need to know of a table of the copy.
type objectTable struct {
	name    string // in the source
	renamed bool   // it has another name in the target
	created bool   // a copy has created it, and has not completed it
	changed map[string]plugin.DerivedColumn
}

// objectPolicy decides whether and how objects are created.
type objectPolicy struct {
	source, target *dialect.Objects
	tables         []objectTable
	others         []string // the tables and views that the target has
	privileges     bool     // owners and grants are copied
}

const (
	createByHand  = "create it in the target after the copy"
	adaptByHand   = "if the target needs it, define it there for the tables as they arrive"
	gainsRights   = "it would run with the privileges of the copying user instead of those of role "
	usePrivileges = "create the role in the target and copy with --all-objects --privileges (copy_privileges = true), " +
		"as a user that may act as that role"
)

// decide sets the attempts of an object, or its Omit.
func (p *objectPolicy) decide(o *plannedObject) {
	namesTarget := o.Omit == dialect.NamesSource && p.source.Database == p.target.Database && o.Statements != nil
	if namesTarget {
		o.Omit = ""
	}
	if o.Omit != "" {
		return
	}
	if reason, remedy := p.obstacle(&o.DatabaseObject); reason != "" {
		o.Omit = reason
		o.Remedy = remedy
		return
	}
	if (p.privileges || o.owned) && o.RunsAs != nil && o.AsOwner != nil {
		o.attempts = append(o.attempts, o.AsOwner)
	}
	if !p.gains(o.RunsAs) {
		o.attempts = append(o.attempts, o.Statements)
	}
	if o.Unfiltered && !p.target.User.Admin {
		o.Notice = "may lack rows: forced row-level security applies to its owner in the target"
		o.Remedy = "give it to a role with BYPASSRLS"
	}
	if o.attempts == nil {
		o.Omit = gainsRights + o.RunsAs.Name
		o.Remedy = usePrivileges
	}
}

// keepsOwner reports whether an existing object runs as the same role as in the source, and the user may create it for that role.
func (p *objectPolicy) keepsOwner(o *plannedObject) bool {
	if o.RunsAs == nil || o.existing == nil || o.existing.RunsAs == nil || o.existing.RunsAs.Name != o.RunsAs.Name {
		return false
	}
	return p.target.User.Admin || p.target.User.Name == o.RunsAs.Name
}

// obstacle returns why an object would not mean in the target what it means in the source, or "".
func (p *objectPolicy) obstacle(o *dialect.DatabaseObject) (reason, remedy string) {
	uses := o.Uses
	if o.Table != dialect.Outside {
		if o.Alters && !p.tables[o.Table].created {
			return "the copy has not created the table", createByHand
		}
		uses = append(slices.Clip(uses), dialect.Use{Table: o.Table, Columns: []string{}})
	}
	for _, use := range uses {
		if reason := p.broken(use); reason != "" {
			return reason, adaptByHand
		}
	}
	if o.Partitioning != nil && p.target.MaxPartitions > 0 && p.partitions() > p.target.MaxPartitions {
		return "the target has too few locks for the partitions",
			"raise max_locks_per_transaction, drop the table and copy it again"
	}
	for _, schema := range o.Schemas {
		if schema != p.target.Schema {
			return "it names schema " + schema + ", whose tables are copied to another schema", adaptByHand
		}
	}
	for _, role := range o.Roles {
		if p.target.Roles != nil && !slices.Contains(p.target.Roles, role) {
			return "the target has no role " + role, "create the role in the target, and copy again with --all-objects"
		}
	}
	return "", ""
}

// partitions returns the number of those in the source.
func (p *objectPolicy) partitions() (n int) {
	for i := range p.source.All {
		if partitioning := p.source.All[i].Partitioning; partitioning != nil {
			n += len(partitioning.Partitions)
		}
	}
	return n
}

// broken returns why a table of the target is not what an object expects, or "".
func (p *objectPolicy) broken(use dialect.Use) string {
	if use.Table == dialect.Outside {
		if slices.Contains(p.others, use.Name) {
			return ""
		}
		return "table " + use.Name + " is not copied"
	}
	t := p.tables[use.Table]
	if t.renamed {
		return "table " + t.name + " has another name in the target"
	}
	for name, c := range t.changed {
		isUsed := func(used string) bool { return strings.EqualFold(used, name) }
		unchanged := c.Name == name && c.Values == plugin.Copied
		if !unchanged && (use.Columns == nil || slices.ContainsFunc(use.Columns, isUsed)) {
			return "a transform changes columns of table " + t.name + " that it uses"
		}
	}
	return ""
}

// gains reports whether an object that runs as a role of the source might do more if it ran as the target's user.
func (p *objectPolicy) gains(role *dialect.Role) bool {
	if role == nil || role.Admin {
		return false
	}
	isUser := role.Name == p.source.User.Name || role.Name == p.target.User.Name
	ownedByOther := func(o dialect.DatabaseObject) bool { // the target's user owns all tables
		return o.Kind == dialect.TableObject && o.Access.Owner != "" && o.Access.Owner != role.Name
	}
	return p.target.User.Admin || !isUser || slices.ContainsFunc(p.source.All, ownedByOther)
}

// needed returns the first object that o needs and that is in a set, or "".
func (o *plannedObject) needed(among map[objectID]bool) string {
	for _, about := range o.Needs {
		if among[objectID{o.source.table, about}] || among[objectID{dialect.Outside, about}] {
			return about
		}
	}
	return ""
}

// omitDependents leaves out the objects that need one that is left out.
func omitDependents(objects []*plannedObject) {
	lacking := map[objectID]bool{}
	for _, o := range objects {
		lacking[o.source] = o.lacking()
	}
	for changed := true; changed; {
		changed = false
		for _, o := range objects {
			about := o.needed(lacking)
			if about == "" {
				continue
			}
			o.silent = o.Detail
			if o.Omit == "" && !o.made {
				o.Omit = "it needs " + about
				o.Remedy = "create both in the target after the copy"
				lacking[o.source] = o.lacking()
				changed = true
			}
		}
	}
}
