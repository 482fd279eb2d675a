package cdc

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// CascadingLog is a Database whose log lacks the rows that foreign keys change. Its Log keeps the ForeignKeys of each table
// current with Columns events, sets Event.Unchecked, and sends Cascaded events.
type CascadingLog interface {
	// ReadForeignKeys returns those that some tables have now. It returns nil if the job does not follow cascades.
	ReadForeignKeys(ctx context.Context, tables []*record.Schema) ([]ForeignKeys, error)
	// ParentName returns the ForeignKey.Parent that stands for a table.
	ParentName(table record.TablePath) record.TablePath
}

// ForeignKeys are those of a table at a place in the log. They are in its Options, and so in checkpoints.
type ForeignKeys struct {
	Keys []ForeignKey `json:"keys,omitempty"`
	// Late indicates that the table was copied before the job followed its cascades, so its target may have missed some.
	Late bool `json:"late,omitempty"`
}

// ForeignKey is a foreign key of a table, whether or not it changes rows.
type ForeignKey struct {
	Name          string           `json:"name"`
	Columns       []string         `json:"columns"`
	Parent        record.TablePath `json:"parent"`
	ParentColumns []string         `json:"parent_columns"`
	OnDelete      string           `json:"on_delete,omitempty"` // see record.Cascade
	OnUpdate      string           `json:"on_update,omitempty"`
	// Doubtful indicates that the table may not have the key at this place.
	Doubtful bool `json:"doubtful,omitempty"`
}

// Acts reports whether the key changes rows of its table.
func (k ForeignKey) Acts() bool { return k.OnDelete != "" || k.OnUpdate != "" }

// Same reports whether two keys differ at most in Name and Doubtful.
func (k ForeignKey) Same(other ForeignKey) bool {
	sameColumns := slices.EqualFunc(k.Columns, other.Columns, strings.EqualFold) &&
		slices.EqualFunc(k.ParentColumns, other.ParentColumns, strings.EqualFold)
	return sameColumns && k.Parent == other.Parent && k.OnDelete == other.OnDelete && k.OnUpdate == other.OnUpdate
}

const foreignKeysOption = "cdc.foreign_keys"

// ForeignKeysOf returns the foreign keys in the Options of a table, or false if they are not known.
func ForeignKeysOf(t *record.Schema) (keys ForeignKeys, known bool) {
	text := t.Options[foreignKeysOption]
	if text == "" || text == "{}" {
		return keys, text != ""
	}
	err := json.Unmarshal([]byte(text), &keys)
	return keys, err == nil
}

// Options returns the Options of a table with these foreign keys.
func (keys ForeignKeys) Options(t *record.Schema) map[string]string {
	text, _ := json.Marshal(keys) // plain data
	options := map[string]string{}
	maps.Copy(options, t.Options)
	options[foreignKeysOption] = string(text)
	return options
}

// withoutForeignKeys returns a table that joins a running job. The log has not followed its keys since they were planned.
func withoutForeignKeys(t *record.Schema) *record.Schema {
	if t.Options[foreignKeysOption] == "" {
		return t
	}
	out := *t
	out.Options = maps.Clone(t.Options)
	delete(out.Options, foreignKeysOption)
	return &out
}

// readMissingForeignKeys notes the foreign keys of the tables that have joined the job, or that an earlier release has copied.
func (f *follower) readMissingForeignKeys(ctx context.Context) error {
	db, ok := f.reader.source.db.(CascadingLog)
	if !ok {
		return nil
	}
	missing := slices.DeleteFunc(slices.Clone(f.at.withOptions(f.section.Tables)), func(t *record.Schema) bool {
		return t.Options[foreignKeysOption] != ""
	})
	if len(missing) == 0 {
		return nil
	}
	all, err := db.ReadForeignKeys(ctx, missing)
	for i, keys := range all {
		t := missing[i]
		beginsPass := f.section.States[t.Table()].Pass != 0 && f.at.Pages[t.Table()].After == nil
		keys.Late = !beginsPass && slices.ContainsFunc(keys.Keys, ForeignKey.Acts)
		f.noteOptions(t, keys.Options(t))
	}
	return err
}

// cascadeTargets is what the targets of a source do about its foreign keys.
type cascadeTargets struct {
	met     []plugin.UnloggedRule
	applies func(table string) bool // nil if no target does
}

// has reports whether all targets of a table have one of its foreign keys.
func (c cascadeTargets) has(child, parent string, k ForeignKey) bool {
	return slices.ContainsFunc(c.met, func(rule plugin.UnloggedRule) bool {
		own := rule.Cascade
		if own == nil || rule.Difference.Table != child || own.Parent != parent {
			return false
		}
		return k.Same(ForeignKey{
			Columns: own.Columns, Parent: k.Parent, ParentColumns: own.ParentColumns,
			OnDelete: own.OnDelete, OnUpdate: own.OnUpdate,
		})
	})
}

// PassCascades implements plugin.UnloggedSource. A running job with a pattern logs the other rules, because their tables may
// be new.
func (s *source) PassCascades(met []plugin.UnloggedRule, applies func(table string) bool) []plugin.UnloggedRule {
	passed := s.passCascades(met, applies)
	if s.pattern == nil || s.pattern.log == nil {
		return passed
	}
	var logged report.Set
	for _, rule := range s.unlogged {
		if !slices.Contains(met, rule) && !slices.Contains(passed, rule) {
			logged.Report(s.pattern.log, rule.Difference)
		}
	}
	return passed
}

// passCascades returns the rules that the targets apply. A job that an earlier release began must not begin to delete rows
// unless it is a mirror, and even then its targets may have missed cascades.
func (s *source) passCascades(met []plugin.UnloggedRule, applies func(table string) bool) []plugin.UnloggedRule {
	s.cascades.met = met
	if s.records != nil || (s.earlier && !s.mirror) {
		return nil
	}
	s.cascades.applies = applies
	return slices.DeleteFunc(slices.Clone(s.unlogged), func(rule plugin.UnloggedRule) bool {
		c := rule.Cascade
		if c == nil || s.earlier {
			return true
		}
		child, parent := s.planned[rule.Difference.Table], s.planned[c.Parent]
		if child == nil || parent == nil || parent.PrimaryKey == nil || child.Options[foreignKeysOption] == "" {
			return true
		}
		if !s.mirror && ignoresCase(child, c.Columns) { // nothing repairs the rows that the target does not find
			return true
		}
		return !s.receives(s.capture.Visible(child), c.Columns) || !s.receives(s.capture.Visible(parent), c.ParentColumns)
	})
}

// receives reports whether the targets of a table, whose rows have the columns of t, can apply a key with some of them.
// Databases compare other types, such as times, by different rules.
func (s *source) receives(t *record.Schema, columns []string) bool {
	if t == nil || s.cascades.applies == nil || !s.cascades.applies(t.Table()) {
		return false
	}
	return !slices.ContainsFunc(columns, func(name string) bool {
		i := columnIndex(t, name)
		if i < 0 {
			return true
		}
		kind := t.Columns[i].Type.Kind
		return !kind.Integer() && !slices.Contains([]record.Kind{record.String, record.Bytes, record.Decimal}, kind)
	})
}

// columnIndex returns the place of a column of a foreign key, or -1. A statement may spell its name in another case.
func columnIndex(t *record.Schema, name string) int {
	return slices.IndexFunc(t.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
}
