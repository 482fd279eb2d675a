package sink

import (
	"context"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
)

// definitions are those of the stored tables that a source reads, for create_constraints.
type definitions struct {
	*dialect.Definitions
	flavor sqltext.Flavor
	sinks  []*sink        // of Tables
	at     map[string]int // positions in Tables, by input table
	names  map[string]int // how many tables, indexes and constraints have each name, in lower case

	referenced map[int][]dialect.ForeignKey // by their parents
}

// chooseConstraints rejects create_constraints where it cannot work.
func (s *sink) chooseConstraints(opts *option.Values) error {
	const key = "create_constraints"
	s.constraints = s.own == nil && opts.Bool(key)
	if !s.constraints {
		return nil
	}
	source := s.block.defining
	if source == nil {
		return opts.Problem(key, "false", "needs a Jdbc source, without a transform in between")
	}
	for _, d := range []dialect.Dialect{source.Dialect(), s.Dialect} {
		if _, ok := d.(dialect.Definer); !ok {
			return opts.Problem(key, "false", "works between PostgreSQL, MySQL, MariaDB and SQLite, and not with %s", d.Name())
		}
	}
	if s.schemaMode != createWhenNotExist {
		return opts.Problem(key, "schema_save_mode = "+createWhenNotExist, "does not work with %s", s.schemaMode)
	}
	return nil
}

// definitions reads them from the source, once.
func (b *block) definitions(ctx context.Context) (*definitions, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.defined != nil {
		return b.defined, nil
	}
	defined, inputs, err := b.defining.Definitions(ctx, b.whole)
	if err != nil {
		return nil, fmt.Errorf("reading the definitions of the source's tables: %w", err)
	}
	out := &definitions{
		Definitions: defined,
		flavor:      b.defining.Dialect().(dialect.Definer).Flavor(),
		at:          map[string]int{},
		names:       map[string]int{},
		referenced:  map[int][]dialect.ForeignKey{},
	}
	for i, name := range inputs {
		out.at[name] = i
		out.sinks = append(out.sinks, b.byInput[name])
	}
	out.index()
	b.defined = out
	return out, nil
}

func (d *definitions) index() {
	count := func(name string) { d.names[strings.ToLower(name)]++ }
	for i, t := range d.Tables {
		count(d.sinks[i].Path.Table)
		for _, k := range d.sinks[i].Input.Constraints {
			count(k.Name)
		}
		for _, c := range t.Checks {
			count(c.Name)
		}
		for _, k := range t.ForeignKeys {
			count("foreign key " + k.Name) // MySQL gives the index of a foreign key the same name
			d.referenced[k.To] = append(d.referenced[k.To], k)
		}
	}
}

// of returns the definition of a sink's input. It is empty for a query, and if d is nil.
func (d *definitions) of(s *sink) dialect.TableDefinition {
	if d != nil {
		if i, stored := d.at[s.Input.Table()]; stored {
			return d.Tables[i]
		}
	}
	return dialect.TableDefinition{}
}

// native reports whether a sink's database takes the source's SQL.
func (d *definitions) native(s *sink) bool { return s.Dialect.(dialect.Definer).Flavor() == d.flavor }

// checkApart fails if two input tables have one target, which cannot have the definitions of both.
func (j *joined) checkApart() error {
	d := j.first.Dialect
	seen := map[string]*sink{}
	for _, s := range j.tables {
		path := s.Path
		if limit := d.MaxName(); limit > 0 {
			path.Table = dialect.Shortened(path.Table, limit)
		}
		name := d.Table(path)
		if d.SameName("a", "A") && (s.c.Target == nil || s.replaces()) { // SQLite ignores case, and so may MySQL, see key
			name = strings.ToLower(name)
		}
		if other := seen[name]; other != nil {
			return retry.Permanent(fmt.Errorf("tables %s and %s would both be written to %s; exclude one of them, and copy it under another name", other.Input.Table(), s.Input.Table(), s.Path))
		}
		seen[name] = s
	}
	return nil
}

// warnOfDefaults says once that created tables lack what an application needs.
func (s *sink) warnOfDefaults() {
	source := s.block.source
	if source == nil || s.runLog == nil || s.constraints {
		return
	}
	bridged := source.Bridged() || s.c.Bridged
	if info := source.TableInfo(s.Input.Table()); info != nil && (info.Defaults || bridged) {
		s.block.warnedOfDefaults.Do(func() {
			text := "tables are created without the defaults, auto-increment, checks and foreign keys of the source"
			if !bridged {
				text += "; create_constraints = true adds them, and so does seikan copy between two databases"
			}
			s.runLog.Warn(text, "table", s.Input.Table())
		})
	}
}
