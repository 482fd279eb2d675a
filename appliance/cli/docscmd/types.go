package docscmd

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// typesPage lists the tables of types that the sinks declare.
func typesPage() string {
	var tables []*typemap.Table
	sinks := map[*typemap.Table][]string{}
	for _, s := range plugin.Specs("sink") {
		factory, _ := plugin.FindSink(s.Name) // Specs has listed it
		for _, table := range factory.Types {
			if sinks[table] == nil {
				tables = append(tables, table)
			}
			sinks[table] = append(sinks[table], fmt.Sprintf("[%s](%s)", s.Name, pageName(s)))
		}
	}
	slices.SortStableFunc(tables, func(a, b *typemap.Table) int {
		return strings.Compare(strings.ToLower(a.System), strings.ToLower(b.System))
	})
	var b strings.Builder
	b.WriteString(generated + "\n# Type mappings\n\n" +
		"For each system, the first table gives the type of a new column: the first row that matches applies, and rows marked " +
		"*native* only with `env.types = native`. `p` and `s` are the precision and scale of a decimal, and `digits` are those " +
		"after the second. The second table says which values an existing column keeps with their meaning. " +
		"[Types and values](../types.md) explains both.\n")
	for _, table := range tables {
		fmt.Fprintf(&b, "\n## %s\n\nWritten by %s.\n", table.System, strings.Join(sinks[table], ", "))
		writeTypeRules(&b, table.Rules)
		writeStoredTypes(&b, table.Types)
	}
	return b.String()
}

var (
	withoutBraces = strings.NewReplacer("{", "", "}", "")
	contentNames  = map[record.Content]string{record.UUID: "UUID", record.JSON: "JSON", record.ObjectID: "ObjectId"}
)

func writeTypeRules(b *strings.Builder, rules []typemap.Rule) {
	b.WriteString("\n| Column | Created as |\n|---|---|\n")
	for _, r := range rules {
		created := withoutBraces.Replace(r.Creates)
		if r.Spell == nil {
			created = "`" + created + "`"
		}
		fmt.Fprintf(b, "| %s | %s |\n", cell(describeRuleInput(r)), cell(created))
	}
}

func describeRuleInput(r typemap.Rule) string {
	var names []string
	for _, kind := range r.Kinds {
		names = append(names, "`"+strings.ToLower(kind.String())+"`")
	}
	text := strings.Join(names, ", ")
	if r.Content != "" {
		text += " with " + contentNames[r.Content]
	}
	if r.If.Text != "" {
		text += " " + r.If.Text
	}
	if r.Native {
		text += " (*native*)"
	}
	return text
}

func writeStoredTypes(b *strings.Builder, types []typemap.Type) {
	b.WriteString("\n| Type | Holds | Limits |\n|---|---|---|\n")
	for _, typ := range types {
		var classes, limits []string
		for _, class := range typ.Holds {
			classes = append(classes, string(class))
		}
		if typ.Min != "" && typ.Max != "" {
			limits = append(limits, typ.Min+" to "+typ.Max)
		}
		if typ.Note != "" {
			limits = append(limits, typ.Note)
		}
		names := "`" + strings.Join(typ.Names, "`, `") + "`"
		fmt.Fprintf(b, "| %s | %s | %s |\n", cell(names), strings.Join(classes, ", "), cell(strings.Join(limits, "; ")))
	}
}
