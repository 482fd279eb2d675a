package plan

import (
	"fmt"
	"maps"
	"slices"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// SameSourceKey is the option of env by which the user vouches for a new address of the source.
const SameSourceKey = "same_source"

// checkSameSource notes if SameSourceKey is set although no source continues from a position.
func (b *builder) checkSameSource(plan *Plan) {
	hasPosition := func(p *Pipeline) bool { return p.Source.ChangeSource != nil || p.Source.Source.Traits().OnlyNew }
	if !b.env.SameSource || slices.ContainsFunc(plan.Pipelines, hasPosition) {
		return
	}
	problem := conf.Diagnostic{Code: "CFG-013", Pos: b.env.Raw.Lookup(SameSourceKey).KeyPos, Warning: true, Origin: report.Chosen, Option: SameSourceKey}
	b.problems.Add(problem.Saying("option %q of %s has no effect", SameSourceKey, "env").Labeled("the job keeps no position"))
}

// tableChoosers are the options that only say which tables a source reads. feed.Origin names the table, however it was chosen.
var tableChoosers = append([]string{"table_path", "use_regex", "path", "resume_without_key"}, tableLists...)

// httpServer matches the part of an API's URL that is not also its query.
var httpServer = lazyregexp.New(`^https?://[^/?]*`)

// Definitions returns feed.Record.Definition by table of the source. Unlike the digests of a change.Route, it depends on the values
// of variables and on the options that choose files, so that shards and filters differ. It depends on no secret.
func (p *Pipeline) Definitions() map[string]string {
	var ofTransforms []string
	for _, t := range p.Transforms {
		for _, table := range t.Tables {
			if table.Options != nil {
				ofTransforms = append(ofTransforms, t.Factory.Spec.Name+fmt.Sprint(definingTexts(t.Factory.Spec, table.Options)))
			}
		}
	}
	transforms := change.Digest(slices.Compact(ofTransforms)...)
	source, spec := p.Source, p.Source.Factory.Spec
	ofBlock := definingTexts(spec, source.Options)
	var entries []*option.Values
	for _, key := range tableLists {
		if spec.Find(key) != nil && source.Options.Given(key) {
			entries = source.Options.Objects(key)
		}
	}
	definitions := map[string]string{}
	for i, t := range source.Tables {
		texts := maps.Clone(ofBlock)
		for _, entry := range source.entriesOf(i, entries) {
			maps.Copy(texts, definingTexts(spec, entry))
		}
		maps.DeleteFunc(texts, func(key, _ string) bool { return slices.Contains(tableChoosers, key) })
		definitions[t.Table()] = change.Digest(spec.Name, fmt.Sprint(texts), transforms)
	}
	return definitions
}

// definingTexts returns the options of a block by key, without its connection.
func definingTexts(spec *option.Spec, options *option.Values) map[string]string {
	block := job.Redact(filledIn(options.Raw()), func(_, key string) bool { return plugin.Sensitive(spec.Name, key) })
	texts := map[string]string{}
	for _, f := range block.Fields {
		o := spec.Find(f.Key)
		connects := (o != nil && o.Group == option.Connection) || f.Key == option.ConnectionKey || slices.Contains(addressKeys, f.Key)
		hasCopyDefault := spec.Kind == "source" && o != nil && o.Copy != nil // a copy and a plain job file read the same rows
		switch {
		case spec.Kind == "source" && f.Key == "url" && httpServer.MatchString(f.Value.Text):
			texts[f.Key] = httpServer.ReplaceAllString(secret.Mask(f.Value.Text), "")
		case !connects && !hasCopyDefault:
			texts[f.Key] = string(conf.JSON(f.Value))
		}
	}
	return texts
}

var loopback = lazyregexp.New(`(?i)\blocalhost\b|\b127\.\d+\.\d+\.\d+\b|\[::1]`)

// NameOf returns the name that a table has in the source's system, and whether its address leads elsewhere on each machine.
func (s *SourceNode) NameOf(table string) (name string, isLocal bool) {
	system, name := locate(s.TableNamer, s.Factory.Spec, s.Options, "", table)
	return name, loopback.MatchString(system.Address)
}
