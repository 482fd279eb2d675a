package migrate

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
)

// mostGrants is the number of statements that a report may have.
const mostGrants = 200

// missingAccess returns the statements that give an object of the target the owner and the grants that it has in the source.
// Without privileges, it is no difference that each side's user owns the object.
func (p *objectPolicy) missingAccess(o *plannedObject) (setOwner string, grants []string) {
	wants := o.Access
	var has dialect.Access
	switch {
	case o.existing != nil:
		has = o.existing.Access
	case wants.Owner != "" || o.creatable(): // the object itself is missing
		return "", nil
	}
	usersOwn := wants.Owner == p.source.User.Name && has.Owner == p.target.User.Name
	if wants.Owner != has.Owner && (p.privileges || !usersOwn) {
		setOwner = wants.SetOwner
	}
	return setOwner, slices.DeleteFunc(slices.Clone(wants.Grants), func(g string) bool { return slices.Contains(has.Grants, g) })
}

// copyAccess copies the owners and grants if the job asks for that, and reports those that the target lacks in one difference.
func (c *objectCopy) copyAccess(ctx context.Context) error {
	if !c.native || (!c.creates && !c.privileges) {
		return nil
	}
	mayBeNew := func(o *plannedObject) bool { return o.made || (o.existing == nil && o.Access.Owner != "") }
	if slices.ContainsFunc(c.objects, mayBeNew) {
		if err := c.readTarget(ctx); err != nil {
			return err
		}
	}
	lacking := schema.Omitted("the owners and grants of the source")
	lacking.Remedy = "create the roles in the target and copy with --privileges (copy_privileges = true)"
	if c.privileges {
		lacking = schema.Omitted("some owners and grants of the source")
		lacking.Remedy = "create the missing roles and objects, and copy again as a user that may act as the owners"
	}
	var statements []string
	for _, o := range c.objects {
		left, reason, err := c.grant(ctx, o)
		if err != nil {
			return err
		}
		if len(left) == 0 {
			continue
		}
		if lacking.Count == 0 {
			lacking.Example = strings.TrimSuffix(left[0]+": "+reason, ": ")
		}
		lacking.Count++
		if o.Omit == "" { // otherwise, they might name another table, or expose rows that a policy should hide
			statements = append(statements, left...)
		}
	}
	if lacking.Count > 0 {
		if len(statements) <= mostGrants {
			lacking.Statement = strings.Join(statements, ";\n")
		}
		c.report(lacking)
	}
	return nil
}

// grant copies the access to an object if it may. It returns the statements that have not taken effect, and the first reason.
func (c *objectCopy) grant(ctx context.Context, o *plannedObject) (left []string, reason string, _ error) {
	setOwner, statements := c.missingAccess(o)
	if setOwner != "" {
		statements = append([]string{setOwner}, statements...)
	}
	if len(statements) == 0 || !c.privileges || o.Omit != "" || o.differs() {
		return statements, o.Omit, nil
	}
	reason, err := c.refusal(ctx, statements, nil)
	if err != nil || reason == "" {
		return nil, "", err
	}
	for i, statement := range statements {
		refused, err := c.refusal(ctx, []string{statement}, nil)
		if err != nil {
			return nil, "", err
		}
		if refused == "" {
			continue
		}
		if runsAsOwner := o.Kind == dialect.View || o.RunsAs != nil; runsAsOwner && statement == setOwner {
			return statements[i:], reason, nil // the grantees would act as the copying user
		}
		left = append(left, statement)
	}
	return left, reason, nil
}
