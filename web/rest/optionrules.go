package rest

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// optionRule describes the options of a plugin, as the forms of SeaTunnel's web UI expect it.
type optionRule struct {
	Optional    []optionView      `json:"optionalOptions"`
	Required    []requiredOptions `json:"requiredOptions"`
	Conditions  []struct{}        `json:"conditionRules"` // ours are among Required
	Constraints []valueConstraint `json:"valueConstraints"`
}

type optionView struct {
	Key         string   `json:"key"`
	Type        string   `json:"type"`
	Default     any      `json:"defaultValue,omitempty"`
	Description string   `json:"description,omitempty"`
	Fallback    []string `json:"fallbackKeys"`
	Values      []string `json:"optionValues,omitempty"`
}

type requiredOptions struct {
	Type       string          `json:"ruleType"`
	Options    []optionView    `json:"options"`
	Expression string          `json:"expression,omitempty"`
	Tree       *expressionTree `json:"expressionTree,omitempty"`
}

type expressionTree struct {
	Condition condition       `json:"condition"`
	Operator  string          `json:"operator,omitempty"`
	Next      *expressionTree `json:"next,omitempty"`
}

type condition struct {
	Option   optionView `json:"option"`
	Expected any        `json:"expectValue"`
	Compare  string     `json:"compareOperator,omitempty"`
	Operator string     `json:"conditionOperator"`
	Category string     `json:"conditionOperatorCategory,omitempty"`
}

type valueConstraint struct {
	Expression string    `json:"expression"`
	Tree       condition `json:"conditionTree"`
}

// OptionRules describes the options of the plugin that the query names.
func (a *API) OptionRules(c *Call) error {
	query, err := c.query()
	if err != nil {
		return err
	}
	refuse := func(status int, format string, args ...any) error {
		text, err := encode(struct {
			Status  string `json:"status"`
			Message string `json:"message"`
		}{"FAIL", fmt.Sprintf(format, args...)})
		if err != nil {
			return err
		}
		return c.Blob(status, echo.MIMEApplicationJSON, text)
	}
	kind := strings.ToLower(query.Get("type"))
	name := query.Get("plugin")
	switch {
	case !slices.Contains([]string{"source", "transform", "sink"}, kind):
		return refuse(http.StatusBadRequest, "type %q: expected source, transform or sink", clip(query.Get("type")))
	case name == "":
		return refuse(http.StatusBadRequest, "plugin is missing: expected the name of a %s", kind)
	}
	spec := plugin.FindSpec(kind, name)
	if spec == nil {
		return refuse(http.StatusNotFound, "there is no %s called %q", kind, clip(name))
	}
	hosted := plugin.FindHosted(kind, name)
	if hosted != nil {
		if spec, err = catalog.DescribeHosted(c.Request().Context(), hosted); err != nil {
			return refuse(http.StatusInternalServerError, "%s", secret.Conceal(err.Error()))
		}
	}
	return c.json(struct {
		Engine string     `json:"engineType"`
		Kind   string     `json:"pluginType"`
		Name   string     `json:"pluginName"`
		Rule   optionRule `json:"optionRule"`
		Hosted bool       `json:"hosted,omitempty"`
	}{"seatunnel", kind, spec.Name, rulesOf(spec), hosted != nil})
}

func rulesOf(spec *option.Spec) optionRule {
	out := optionRule{Optional: []optionView{}, Required: []requiredOptions{}, Conditions: []struct{}{}, Constraints: []valueConstraint{}}
	listed := map[string]bool{}
	for _, r := range spec.Rules {
		kind := ruleType(r)
		if kind == "" {
			continue
		}
		v := requiredOptions{Type: kind, Options: []optionView{}}
		for _, key := range r.Keys() {
			if o := spec.Find(key); o != nil {
				v.Options = append(v.Options, viewOfOption(o))
				listed[o.Key] = true
			}
		}
		if when, equals := r.Condition(); when != "" {
			v.Expression, v.Tree = expression(spec.Find(when), equals)
		}
		out.Required = append(out.Required, v)
	}
	for i := range spec.Options {
		o := &spec.Options[i]
		if !listed[o.Key] {
			out.Optional = append(out.Optional, viewOfOption(o))
		}
		if o.Min == o.Max {
			continue
		}
		for _, limit := range []struct {
			symbol, name string
			value        float64
		}{{">=", "GREATER_OR_EQUAL", o.Min}, {"<=", "LESS_OR_EQUAL", o.Max}} {
			out.Constraints = append(out.Constraints, valueConstraint{fmt.Sprintf("'%s' %s %s", o.Key, limit.symbol, strconv.FormatFloat(limit.value, 'f', -1, 64)),
				condition{viewOfOption(o), limit.value, limit.symbol, limit.name, "NUMERIC"}})
		}
	}
	return out
}

// ruleType returns SeaTunnel's name for a kind of rule; "" if it has none.
func ruleType(r option.Rule) string {
	when, _ := r.Condition()
	switch {
	case r.MustBeGiven():
		return "ABSOLUTELY_REQUIRED"
	case r.NeedsOne():
		return "EXCLUSIVE"
	case r.AllOrNone():
		return "BUNDLED"
	case when != "":
		return "CONDITIONAL"
	}
	return ""
}

// expression says that an option has one of some values.
func expression(o *option.Option, values []string) (text string, tree *expressionTree) {
	for _, value := range slices.Backward(values) {
		tree = &expressionTree{Condition: condition{Option: viewOfOption(o), Expected: value, Operator: "EQUAL"}, Next: tree}
		if tree.Next != nil {
			tree.Operator, text = "OR", " || "+text
		}
		text = fmt.Sprintf("'%s' == %s", o.Key, value) + text
	}
	return text, tree
}

var javaTypes = map[option.Type]string{
	option.Bool: "java.lang.Boolean", option.Int: "java.lang.Integer", option.Long: "java.lang.Long", option.Double: "java.lang.Double",
	option.List: "java.util.List<java.lang.String>", option.Map: "java.util.Map<java.lang.String, java.lang.Object>",
	option.Object: "java.util.Map<java.lang.String, java.lang.Object>", option.Schema: "java.util.Map<java.lang.String, java.lang.Object>",
	option.Objects: "java.util.List<java.util.Map<java.lang.String, java.lang.Object>>", option.Any: "java.lang.Object",
}

func viewOfOption(o *option.Option) optionView {
	out := optionView{Key: o.Key, Type: "java.lang.String", Default: o.Default, Description: o.Description(), Fallback: append([]string{}, o.Aliases...), Values: o.Choices}
	if java, ok := javaTypes[o.Type]; ok {
		out.Type = java
	}
	return out
}
