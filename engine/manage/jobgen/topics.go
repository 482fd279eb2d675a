package jobgen

import (
	"cmp"
	"errors"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// HasChangeTopics reports whether the place stands for topics that each have the changes of one table. Its Table is then
// their prefix, or the only one.
func (p Endpoint) HasChangeTopics() bool { return p.Followed && p.Scheme.ReadChanges != nil }

// IsDatabase reports whether a Database describes the copy.
func (c Copy) IsDatabase() bool {
	return c.From.HasChangeTopics() || (c.From.IsDatabase() && c.To.TakesTables())
}

// topicsSource returns the options of the source that reads the changes in topics.
func (d Database) topicsSource(include, exclude []string) *conf.Node {
	r := plugin.ChangesRequest{Name: d.From.Table, Single: !d.To.StoresTables(), Include: include, Exclude: exclude}
	return d.From.block(d.From.Scheme.ReadChanges(r))
}

// topicsTree is tree for a copy from topics.
func (d Database) topicsTree() (*conf.Node, error) {
	single := !d.To.StoresTables()
	switch {
	case d.To.hasFiles():
		return nil, errFollowToFolder
	case single && (d.From.Table == "" || d.Tables != nil || d.Exclude != nil):
		return nil, errors.New("the target is one table: name one topic in the URL of the source, without --tables and --exclude")
	case hasKey(d.Env, "mirror") && d.mirrors():
		return nil, errors.New("a copy from a topic cannot be a mirror, because topics expire rows; remove --set mirror")
	}
	name, source, err := d.tablesSource(true)
	if err != nil {
		return nil, err
	}
	table := tableName
	if single {
		table = cmp.Or(d.To.Table, table)
	}
	d.Env = append(slices.Clip(d.Env), conf.Entry("mirror", false))
	return d.followJob(name, source, table)
}
