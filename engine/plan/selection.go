package plan

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
)

var (
	// presentTime matches the present time in the dialects of SQL, and in the queries of MongoDB and Elasticsearch.
	presentTime = lazyregexp.New(`(?i)\b(current[_ ](date|time|timestamp|datetime)|localtime(stamp)?|sys(date|timestamp)|utc_(date|time|timestamp))\b` +
		`|\b(now(64)?|today|yesterday|age|cur(date|time)|get(utc)?date|sys(utc)?datetime(offset)?|(clock|statement|transaction)_timestamp)\s*\(` +
		`|\b(unix_timestamp|unixepoch|julianday|date|datetime)\s*\(\s*\)` +
		`|\b(timeofday|nowInBlock|utctimestamp|current(date|time|timestamp))\s*\(|\bstrftime\s*\(\s*'[^']*'\s*\)` +
		`|('|\$\w*\$)[-\s\d:.,[({"]*(now|today|yesterday|tomorrow)\b|(^|["{])now($|["}])|\bnow([-+]\d+|/)[ymwdhs]\b`)

	// quotedOrComment matches the quoted texts of SQL, and what is a comment in all its dialects.
	quotedOrComment = lazyregexp.New(`'[^']*'|"[^"]*"|\x60[^\x60]*\x60|--[ \t][^\r\n]*|/\*(?s:.*?)\*/`)
	// ambiguousSQL matches what only some dialects take for a quote, an escape or a comment.
	ambiguousSQL = lazyregexp.New(`[\\$#[]|/\*M?!`)

	// tuningKey matches the options that say how rows are read, and not which.
	tuningKey = lazyregexp.New(`^(parallelism|partition_num|max_connections|server-id|slot\.name|plugin_(in|out)put)$` +
		`|(batch|fetch|split|scroll|chunk)[._-]size|timeout|retr(y|ies)`)
)

// readsClock reports whether a text uses the present time. Comments count only if their extent depends on the dialect.
func readsClock(text string) bool {
	if ambiguousSQL.MatchString(text) {
		return presentTime.MatchString(text)
	}
	return presentTime.MatchString(quotedOrComment.ReplaceAllStringFunc(text, func(part string) string {
		if isComment := part[0] == '-' || part[0] == '/'; isComment {
			return " "
		}
		return part
	}))
}

// RowsVary reports whether a variable or the clock may choose the rows of a run, so that other runs of the same file write other rows.
// An option counts unless it is known not to choose rows. The address of a database does not count, see HasVariableSource.
func (p *Plan) RowsVary() bool {
	for _, pipeline := range p.Pipelines {
		if choosesRows(pipeline.Source.Factory.Spec, pipeline.Source.written, "") {
			return true
		}
		for _, t := range pipeline.Transforms {
			if t.Factory.Defines != change.Masks && choosesRows(t.Factory.Spec, t.Options.Raw(), "") {
				return true
			}
		}
	}
	return false
}

// ViewsMayVary reports whether a view or a stored routine that a source reads uses the clock, or is not known.
func (p *Plan) ViewsMayVary(ctx context.Context) (bool, error) {
	for _, pipeline := range p.Pipelines {
		if pipeline.Source.Selector == nil {
			continue
		}
		queries, err := pipeline.Source.Selector.ViewQueries(ctx)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(queries, readsClock) || slices.Contains(queries, "") {
			return true, nil
		}
	}
	return false, nil
}

// choosesRows is RowsVary for the value at key in the block of a plugin.
func choosesRows(spec *option.Spec, v *conf.Node, key string) bool {
	o := spec.At(key)
	if o != nil && !mayChooseRows(*o, v) {
		return false
	}
	if o == nil && tuningKey.MatchString(key) {
		return false
	}
	if v.Template != "" || readsClock(v.Text) {
		return true
	}
	if o != nil && o.PerTable { // its objects have the options of the plugin
		key = ""
	}
	inItem := func(item *conf.Node) bool { return choosesRows(spec, item, key) }
	inField := func(f *conf.Field) bool { return choosesRows(spec, f.Value, strings.TrimPrefix(key+"."+f.Key, ".")) }
	return slices.ContainsFunc(v.Items, inItem) || slices.ContainsFunc(v.Fields, inField)
}

func mayChooseRows(o option.Option, value *conf.Node) bool {
	switch aspectOf(o, sourceAspects) {
	case change.Filter:
		return true
	case change.Source: // the URL of an API is also its query
		return o.Key == "url" && strings.HasPrefix(value.Text, "http")
	}
	namesData := slices.Contains([]string{"database", "namespace", "path"}, o.Key) || slices.Contains(tableLists, o.Key)
	connects := o.Sensitive || (o.Group == option.Connection && !namesData)
	return !connects && o.NoEffect == "" && o.Key != "schema" && !tuningKey.MatchString(o.Key)
}

// HasVariableSource reports whether a variable contributes to the address of a source.
func (p *Plan) HasVariableSource() bool {
	isVariable := func(v *conf.Node) bool { return asWritten(v) != asWritten(filledIn(v)) }
	return slices.ContainsFunc(addressValues(p.File().Source), isVariable)
}

// SourceTemplates returns the conf.Node.Template of each address of a source that has one.
func SourceTemplates(file *job.File) (templates []string) {
	for _, address := range addressValues(file.Source) {
		for _, v := range append([]*conf.Node{address}, address.Items...) {
			if v.Template != "" {
				templates = append(templates, v.Template)
			}
		}
	}
	return templates
}

// Addresses returns a text that is equal for lists of blocks that name the same systems, whatever their logins are.
func Addresses(blocks []*conf.Node) string {
	var out strings.Builder
	for _, v := range addressValues(blocks) {
		out.WriteString(withoutLoginAndSettings(string(conf.JSON(v))))
	}
	return out.String()
}

func addressValues(blocks []*conf.Node) (out []*conf.Node) {
	for _, block := range blocks {
		for _, key := range append([]string{option.ConnectionKey}, addressKeys...) {
			if f := block.Lookup(key); f != nil {
				out = append(out, f.Value)
			}
		}
	}
	return out
}
