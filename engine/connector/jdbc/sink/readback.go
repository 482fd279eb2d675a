package sink

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// ReadBack implements plugin.ReadableSink.
func (s *sink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	path := s.Path
	w := plugin.ReadBackConfig{Columns: slices.Clone(s.Columns), Updates: s.Upserts()}
	at := "table"
	if s.own != nil {
		var ok bool
		if path, w.Columns, w.Updates, ok = s.own.inserts(s.Dialect, len(s.Input.Columns)); !ok {
			return w, opts.Problem("query", "insert into t (a, b) values (?, ?)", "cannot determine the target table and columns from the statement")
		}
		at = "query"
	} else if s.Dialect.Traits().SchemaFirst || s.Dialect.File(s.c.Endpoint) != "" { // the connection reaches only one database
		path.Database = ""
	}
	w.Plugin = "Jdbc"
	w.Name = "table " + path.String()
	w.Block = &conf.Node{Kind: conf.Object, Pos: opts.Pos()}
	w.Zone = s.c.Zone()
	w.DeletingSink = func(input *record.Schema) (plugin.Sink, error) { return s.forInput(input).RepairSink() }
	if traits := s.Dialect.Traits(); traits.Typed && s.Dialect.Abilities().Native != nil {
		w.System = traits.System
	}
	for _, o := range connection.Options {
		for _, key := range append([]string{o.Key}, o.Aliases...) {
			if f := opts.Raw().Lookup(key); f != nil && o.NoEffect == "" && w.Block.Get(o.Key) == nil {
				w.Block.Set(o.Key, f.KeyPos, f.Value)
			}
		}
	}
	w.Block.Set("table_path", opts.KeyPos(at), conf.TextAt(opts.ValuePos(at), path.Quoted()))
	if s.Input.OwnRows {
		w.Inherited = plugin.NoInheritedRows
	} else if !s.getsInheritedRows() {
		w.Inherited = plugin.RoutedRows
	}
	for _, k := range s.Keys {
		w.Key = append(w.Key, s.Input.Columns[k].Name)
	}
	return w, nil
}

// RepairSink implements plugin.RepairableSink.
func (s *sink) RepairSink() (plugin.Sink, error) {
	if !s.Overwrites() {
		return nil, advice.Errorf("the job does not replace rows by their key; %s and primary_keys",
			advice.Set("generate_sink_sql", "true"))
	}
	out := s.direct()
	out.repairs = true
	return out, nil
}

// RetrySink implements plugin.RepairableSink.
func (s *sink) RetrySink() plugin.Sink { return s.direct() }

// direct returns a sink that writes to the table outside a run of the job.
func (s *sink) direct() *sink {
	out := *s
	out.modes = savemode.Modes{SchemaMode: savemode.Ignore, DataMode: savemode.AppendData}
	out.customSQL = ""
	out.joins = false
	out.ledger = ""
	out.required = false
	out.checkLog = nil
	return &out
}

var insertInto = lazyregexp.New(`(?is)^\s*(insert|insert\s+ignore|insert\s+or\s+\w+|replace)\s+into\s+([^\s(]+)\s*\(([^()]*)\)\s*values\s*\(\s*$`)

// inserts returns the table of a plain INSERT, the name in it of each of the input's columns, and whether later rows replace
// earlier ones. ok is false for other statements.
func (o *userStatement) inserts(d dialect.Dialect, columns int) (table record.TablePath, names []string, updates, ok bool) {
	m := insertInto.FindStringSubmatch(o.pieces[0])
	last := len(o.pieces) - 1
	if m == nil || !strings.HasPrefix(strings.TrimSpace(o.pieces[last]), ")") {
		return table, nil, false, false
	}
	written := strings.Split(m[3], ",")
	if len(written) != len(o.columns) || slices.ContainsFunc(o.pieces[1:last], func(p string) bool { return strings.TrimSpace(p) != "," }) {
		return table, nil, false, false
	}
	names = make([]string, columns)
	for i, c := range o.columns {
		names[c] = plainName(d, written[i])
	}
	parts := strings.Split(m[2], ".")
	for i, p := range parts {
		parts[i] = plainName(d, p)
	}
	table, err := record.ParseTablePath(strings.Join(parts, "."), d.Traits().SchemaFirst)
	how := strings.ToLower(m[1])
	rest := strings.ToLower(o.pieces[last])
	updates = strings.HasSuffix(how, "replace") || strings.Contains(rest, "on duplicate key update") || strings.Contains(rest, "do update")
	return table, names, updates, err == nil
}

// plainName returns a name in SQL without its quotes. Databases that distinguish cases fold names without quotes.
func plainName(d dialect.Dialect, text string) string {
	text = strings.TrimSpace(text)
	if name := strings.Trim(text, "`\"[]"); name != text {
		return name
	}
	if !d.SameName("A", "a") {
		return strings.ToLower(text)
	}
	return text
}
